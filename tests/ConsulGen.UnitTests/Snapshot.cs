using System.Runtime.CompilerServices;
using DiffEngine;

namespace ConsulGen.Tests;

/// <summary>
/// Compares a text with the committed file <c>Cases/NAME.verified.txt</c>. With <c>CONSULGEN_ACCEPT=1</c>, it writes
/// that file.
/// </summary>
internal static class Snapshot
{
    [ModuleInitializer]
    internal static void Initialize()
    {
        DiffRunner.Disabled = true;
        VerifierSettings.UseUtf8NoBom();
        VerifierSettings.SetDefaultStringComparer(
            (received, verified, _) =>
                Task.FromResult(
                    received == verified
                        ? CompareResult.Equal
                        : CompareResult.NotEqual($"{Golden.FirstDifference(verified, received)}\n{Golden.HowToAccept}")
                )
        );
        if (Repository.Accepts)
            VerifierSettings.AutoVerify(includeBuildServer: true);
    }

    /// <param name="name">Relative to <c>Cases</c>, without an extension.</param>
    public static SettingsTask Check(string text, string name, string extension = "txt")
    {
        var path = Path.Join(Cases.DirectoryPath, name);
        // Verify doesn't accept an empty text.
        return Verify(text.Length > 0 ? text : "(nothing)\n", extension)
            .DisableScrubbers()
            .UseDirectory(Path.GetDirectoryName(path)!)
            .UseFileName(Path.GetFileName(path));
    }

    /// <summary>
    /// All files of a bundle in one text. Files with the same content as an earlier one are only listed.
    /// </summary>
    public static SettingsTask CheckFiles(IEnumerable<BundleFile> files, string name) => Check(Page(files), name);

    private static string Page(IEnumerable<BundleFile> files)
    {
        var first = new Dictionary<string, string>(StringComparer.Ordinal);
        return string.Concat(
            files.Select(file =>
            {
                var heading = $"==== {file.Path} {(file.Executable ? "755" : "644")}";
                if (!first.TryAdd(file.Text, file.Path))
                    return $"{heading}, same as {first[file.Text]}\n\n";
                Assert.DoesNotContain('\r', file.Text);
                return $"{heading}\n{file.Text}{(file.Text.EndsWith('\n') ? "" : "\n(no newline at the end)\n")}\n";
            })
        );
    }
}
