using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The work tree, or a commit. Each method throws <see cref="InputException"/> if it can't read.</summary>
internal interface IInventoryTree
{
    /// <summary>The names in a directory. Empty if it isn't one.</summary>
    string[] List(string path);

    /// <returns>Null if there is no such file.</returns>
    SourceText? Read(string path);

    /// <returns>Null if there is no such inventory.</returns>
    Compilation? Compile(string path);
}

/// <summary>The files on disk, below the current directory.</summary>
internal sealed class WorkTree(CliContext context) : IInventoryTree
{
    public string[] List(string path)
    {
        // No command takes an inventory from behind a link that leads elsewhere.
        if (!Directory.Exists(path) || !LinkPolicy.IsBelow(LinkPolicy.NameOf(path), LinkPolicy.NameOf(".")))
            return [];
        return [.. Directory.GetFileSystemEntries(path).Select(entry => Path.GetFileName(entry))];
    }

    public SourceText? Read(string path) => Directory.Exists(path) ? null : InputFile.ReadText(path, Limits.Bytes);

    public Compilation? Compile(string path) =>
        InventoryCompiler.Compile(InventoryInput.Read(path, context), new CompileOptions { Lint = false });
}
