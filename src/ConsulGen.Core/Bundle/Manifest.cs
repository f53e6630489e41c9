using System.Buffers;
using System.Reflection;

namespace ConsulGen.Core;

/// <summary>
/// <c>manifest.json</c> with the SHA-256 and mode of each other file. The next build uses it to find files that it
/// wrote, and files that someone changed.
/// </summary>
public sealed record Manifest(IReadOnlyDictionary<string, Manifest.Item> Files)
{
    public const string FileName = "manifest.json";

    private static readonly SearchValues<char> Plain = SearchValues.Create(
        "-./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"
    );

    public const int FormatVersion = 1;

    /// <summary>Such as <c>0.1.0</c>. With a commit, each build of ConsulGen would change all bundles.</summary>
    private static readonly string ProgramVersion = typeof(Manifest)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion;

    /// <summary>The length of a file's line without its path, rounded up.</summary>
    private const int LineLength = 107;

    /// <param name="Sha256">In lower-case hex.</param>
    /// <param name="Executable">Whether the mode is 0755 instead of 0644.</param>
    public readonly record struct Item(string Sha256, bool Executable);

    /// <summary>The files must be in ordinal order of paths.</summary>
    public static Content Write(IReadOnlyList<BundleEntry> files)
    {
        // With 10,000 hosts, a string would need 30 MB.
        var bytes = new ArrayBufferWriter<byte>(files.Sum(f => f.Path.Length + LineLength) + 1024);
        Append(string.Create(CultureInfo.InvariantCulture, $"{{\n  \"format\": {FormatVersion},\n"));
        Append("  \"consulgen\": \"", ProgramVersion, "\",\n  \"files\": {\n");
        for (var i = 0; i < files.Count; i++)
        {
            var (path, hash, isExecutable, _) = files[i];
            Append("    \"", Escaped(path), "\": { \"sha256\": \"", hash, "\", \"mode\": \"");
            Append(isExecutable ? "0755" : "0644", i < files.Count - 1 ? "\" },\n" : "\" }\n");
        }

        Append("  }\n}\n");
        return new Content(bytes.WrittenMemory);

        void Append(params ReadOnlySpan<string> texts)
        {
            foreach (var text in texts)
                Encoding.UTF8.GetBytes(text, bytes);
        }
    }

    /// <summary>Null if the text isn't a manifest of this version.</summary>
    public static Manifest? Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            if (document.RootElement.GetProperty("format").GetInt32() != FormatVersion)
                return null;
            var files = new Dictionary<string, Item>(StringComparer.Ordinal);
            foreach (var file in document.RootElement.GetProperty("files").EnumerateObject())
            {
                var hash = file.Value.GetProperty("sha256").GetString();
                if (hash is null || !IsInside(file.Name))
                    return null;
                files[file.Name] = new Item(hash, file.Value.GetProperty("mode").GetString() == "0755");
            }

            return new Manifest(files);
        }
        catch (Exception e)
            when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Most paths contain nothing to escape.</summary>
    private static string Escaped(string path) =>
        path.AsSpan().IndexOfAnyExcept(Plain) < 0 ? path : JsonEncodedText.Encode(path).Value;

    /// <summary>
    /// Manifests are in Git, so anyone can change them. One with paths outside the bundle is rejected.
    /// </summary>
    private static bool IsInside(string path) =>
        path.Length > 0
        && path[0] != '/'
        && !path.Contains('\0', StringComparison.Ordinal)
        && !path.Contains('\\', StringComparison.Ordinal)
        && path.Split('/').All(part => part is not ("" or "." or ".."));
}
