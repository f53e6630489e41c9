using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Writes the phases of a transition: <c>1-certificates.yml</c>, or a directory with copies of all files if the
/// inventory has or names several, and a <c>README.md</c>. It doesn't overwrite files with other content.
/// </summary>
/// <param name="bundle">The bundle's name, which all phases keep.</param>
internal sealed class TransitionFiles(string directory, string bundle)
{
    /// <summary>Writes all phases, and returns the path of each with its compilation.</summary>
    /// <exception cref="InputException">Another file is in the way, or a file can't be written.</exception>
    public IReadOnlyList<(string Path, Compilation Phase)> Write(Transition transition, ImmutableArray<Phase> phases)
    {
        var files = new List<(string Path, string Text)>();
        var written = new List<(string Path, Compilation Phase)>();
        var readme = new StringBuilder()
            .Line($"# {transition.Title}")
            .Line()
            .Line("Deploy these inventories in order. `consulgen plan PREVIOUS NEXT` prints the commands for each.");
        foreach (var (i, phase) in phases.Index())
        {
            var name = FormattableString.Invariant($"{i + 1}-{phase.Name}");
            var inventory = AddInventoryName(phase.Compile());
            var paths = Place(inventory.Files, LocalPath.Join(directory, name));
            files.AddRange(paths.Zip(inventory.Files, (path, source) => (path, source.Text)));
            var mainIndex = inventory.Files.TakeWhile(file => !file.IsSameFile(inventory.Sources[0])).Count();
            var main = paths[mainIndex];
            written.Add((inventory.Sources.Length == 1 ? main : LocalPath.GetDirectoryName(main), inventory));
            readme.Line().Line($"## {name}").Line();
            readme.Line(string.Join('\n', phase.Notes));
        }

        files.Add((LocalPath.Join(directory, "README.md"), readme.ToString()));
        LinkPolicy.Check(directory);
        foreach (var (path, _) in files)
            LinkPolicy.CheckToWrite(path);
        var differing = files.Where(f => File.Exists(f.Path) && TextFile.Read(f.Path) != f.Text).Select(f => f.Path);
        var other = differing.Concat(FindForeignFiles(written, files)).FirstOrDefault();
        if (other is not null)
            throw new InputException(
                $"{other} already exists with other content. Remove it, or choose another directory."
            );
        FileContent.CreateAll(files.FindAll(file => !File.Exists(file.Path)));
        return written;
    }

    /// <summary>Other files in a phase's directory, which would become a part of its inventory.</summary>
    private static IEnumerable<string> FindForeignFiles(
        List<(string Path, Compilation Phase)> phases,
        List<(string Path, string Text)> files
    ) =>
        phases
            .Where(p => Directory.Exists(p.Path))
            .SelectMany(p => Directory.GetFiles(p.Path))
            .Where(file => !DesktopFile.Matches(file))
            .Select(LocalPath.WithSlashes)
            .Except(files.Select(f => f.Path))
            .Order(StringComparer.Ordinal);

    /// <summary>The paths of the copies, which keep their relative positions.</summary>
    private static string[] Place(ImmutableArray<SourceText> files, string target)
    {
        if (files.Length == 1)
            return [target + ".yml"];
        var paths = files.Select(f => Path.GetFullPath(f.Location == "<stdin>" ? "stdin.yml" : f.Location)).ToList();
        var top = Path.GetDirectoryName(paths[0])!;
        while (!paths.TrueForAll(path => LinkPolicy.IsBelow(path, top)))
            top = Path.GetDirectoryName(top)!;
        return [.. paths.Select(path => LocalPath.Join(target, Path.GetRelativePath(top, path)))];
    }

    /// <summary>
    /// Adds a name, because an inventory without one is named after its file, and each phase has another.
    /// </summary>
    private Compilation AddInventoryName(Compilation inventory)
    {
        if (inventory is CompiledInventory { Inventory.HasName: true })
            return inventory;
        var source = inventory.Files[inventory.Bases.Length];
        var lines = source.Text.Split('\n').ToList();
        var first = lines.FindIndex(l => l.Length > 0 && char.IsAsciiLetter(l[0]));
        if (first >= 0)
            lines.Insert(first, $"name: \"{bundle}\"" + (lines[first].EndsWith('\r') ? "\r" : ""));
        var named = inventory.Edit(file => file == source ? file.WithText(string.Join('\n', lines)) : file);
        return named is CompiledInventory { Inventory.HasName: true }
            ? named
            : throw new InputException(
                $"{source.Path} has no name, so each phase would be another bundle. Add `name: \"{bundle}\"` to it."
            );
    }
}
