using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Compiles the version of an inventory that is in a commit, but only if it differs from the one on disk. It compares
/// each file as the new version reads it, and starts beside that compilation at the first difference.
/// </summary>
internal sealed class OldVersion(GitRevision git, string path)
{
    /// <summary>Null unless each file so far has the same text in the commit.</summary>
    private InventoryFiles? _equal;

    private Task? _compiling;

    /// <summary>Returns the same files of the new version, with a reader that compares.</summary>
    public InventoryFiles Watch(InventoryFiles current)
    {
        _equal = git.ReadInventory(path);
        if (_equal is null || !HaveSameFiles(_equal, current))
            Start();
        return current with { Reader = Read };

        FileResult Read(string file, string? directory)
        {
            var result = current.Reader!(file, directory);
            if (_equal is not null && _equal.Reader!(file, directory).Text?.Text != result.Text?.Text)
                Start();
            return result;
        }
    }

    /// <param name="current">The compilation of the watched files.</param>
    /// <returns>Null if the commit has no such inventory.</returns>
    public Compilation? Finish(Compilation? current)
    {
        // Reports show the errors of the old version at its own paths.
        if (_equal is not null && current is { HasErrors: false })
            git.Reuse(path, current);
        _equal = null;
        _compiling?.GetAwaiter().GetResult();
        return git.Compile(path);
    }

    private static bool HaveSameFiles(InventoryFiles old, InventoryFiles current)
    {
        return (old.DefaultName, old.ParentName) == (current.DefaultName, current.ParentName)
            && AreEqual(old.Sources, current.Sources)
            && AreEqual(old.UnmergedFiles, current.UnmergedFiles)
            && AreEqual(old.AnsibleDirectories, current.AnsibleDirectories);

        static bool AreEqual(IEnumerable<SourceText> a, IEnumerable<SourceText> b) =>
            a.Select(file => (file.Location, file.Text)).SequenceEqual(b.Select(file => (file.Location, file.Text)));
    }

    private void Start()
    {
        _equal = null;
        _compiling = Task.Run(() => git.Compile(path));
    }
}
