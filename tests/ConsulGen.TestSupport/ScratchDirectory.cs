namespace ConsulGen.Tests.Support;

/// <summary>A temporary directory that is deleted at the end. Its path is short enough for a socket.</summary>
internal sealed class ScratchDirectory : IDisposable
{
    /// <summary>With <c>/</c>, as commands print it, and without links, such as <c>/var</c> of macOS.</summary>
    public string Path { get; } = LinkPolicy.NameOf(Directory.CreateTempSubdirectory("cg-").FullName);

    public string this[string name] => LocalPath.WithSlashes(System.IO.Path.Combine(Path, name));

    /// <summary>Writes a file. An inventory gets the line of <see cref="TrustedNetwork"/> if it needs one.</summary>
    public string Write(string name, string text)
    {
        var isYaml = System.IO.Path.GetExtension(name) is ".yml" or ".yaml";
        return WriteExactly(name, isYaml ? TrustedNetwork.Declare(text) : text);
    }

    public string WriteExactly(string name, string text)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(this[name]) ?? Path);
        File.WriteAllText(this[name], text);
        return this[name];
    }

    public void Dispose()
    {
        // Windows doesn't delete read-only files, such as the objects of Git.
        if (OperatingSystem.IsWindows())
            foreach (var file in new DirectoryInfo(Path).EnumerateFiles("*", SearchOption.AllDirectories))
                file.IsReadOnly = false;
        Directory.Delete(Path, recursive: true);
    }
}
