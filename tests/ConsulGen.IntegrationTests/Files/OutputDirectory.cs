using System.Runtime.Versioning;

namespace ConsulGen.Tests.Files;

/// <summary>A temporary output directory.</summary>
internal sealed class OutputDirectory : IDisposable
{
    public const string Name = "prod";

    private readonly string _top = Directory.CreateTempSubdirectory("consulgen-").FullName;

    public string Path => LocalPath.Join(_top, "output");

    /// <summary>A path outside the output directory, as the target of a link.</summary>
    public string Outside(string name) => LocalPath.Join(_top, name);

    /// <summary>A path in the bundle, or the bundle itself.</summary>
    public string this[string path] => LocalPath.Join($"{Path}/{Name}", path);

    /// <summary>Temporary names that a build uses next to the bundle.</summary>
    public string Neighbour(string suffix) => LocalPath.Join(Path, $".{Name}.consulgen-{suffix}");

    public static Bundle BundleOf(params IEnumerable<BundleFile> files) => BundleOf(Name, files);

    /// <summary>Creates a part for each top-level directory.</summary>
    public static Bundle BundleOf(string name, IEnumerable<BundleFile> files)
    {
        var parts = files
            .OrderBy(f => f.Path, StringComparer.Ordinal)
            .GroupBy(f => f.Path.Split('/')[0])
            .Select(g => g.ToList())
            .ToList();
        return new Bundle(name, parts.Count, part => parts[part]);
    }

    public string Build(Bundle bundle, bool force = false) => Show(new BundleWriter(Path, new()).Write(bundle, force));

    public string Check(Bundle bundle) => Show(new BundleWriter(Path, new()).Compare(bundle));

    public string Read(string path) => File.ReadAllText(this[path]);

    public void Put(string path, string text)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(this[path]) ?? "");
        File.WriteAllText(this[path], text);
    }

    /// <summary>The inode, path, time and mode of a directory and of everything in it.</summary>
    public string Inodes(string under)
    {
        var directory = new DirectoryInfo(LocalPath.Join(Path, under));
        FileSystemInfo[] entries = [directory, .. directory.GetFileSystemInfos("*", SearchOption.AllDirectories)];
        var inodes = Run.Program("ls", ["-di", .. entries.Select(entry => entry.FullName)]).Out;
        return inodes + string.Join('\n', entries.Select(entry => $"{entry.LastWriteTimeUtc:O} {entry.UnixFileMode}"));
    }

    public string Inode(string path) => Run.Program("ls", ["-di", this[path]]).Out;

    /// <summary>
    /// Checks that the directory contains exactly the bundle, with content and modes, and that nothing is next to it.
    /// </summary>
    public void AssertHolds(Bundle bundle)
    {
        AssertBundleHolds(bundle);
        Assert.Equal([Name], Directory.EnumerateFileSystemEntries(Path).Select(System.IO.Path.GetFileName));
    }

    public void AssertBundleHolds(Bundle bundle)
    {
        var found = Directory
            .EnumerateFiles(this[""], "*", SearchOption.AllDirectories)
            .Select(LocalPath.WithSlashes)
            .Order(StringComparer.Ordinal)
            .ToList();
        Assert.Equal(bundle.Files.Select(f => this[f.Path]), found);
        foreach (var file in bundle.Files)
        {
            Assert.Equal(file.Text, Read(file.Path));
            if (!OperatingSystem.IsWindows())
                Assert.Equal(file.Executable ? "755" : "644", Mode(file.Path));
        }
    }

    public string Mode(string path) =>
        OperatingSystem.IsWindows() ? "" : Convert.ToString((int)File.GetUnixFileMode(this[path]), 8);

    public void Dispose()
    {
        if (!OperatingSystem.IsWindows())
            Unlock(_top);
        Directory.Delete(_top, recursive: true);
    }

    [UnsupportedOSPlatform("windows")]
    private static void Unlock(string directory)
    {
        File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        foreach (var below in new DirectoryInfo(directory).EnumerateDirectories().Where(d => d.LinkTarget is null))
            Unlock(below.FullName);
    }

    private static string Show(BundleChanges changes) =>
        string.Join(", ", changes.Changes.Select(c => $"{c.Kind} {c.Path}"));
}
