namespace ConsulGen.Cli;

/// <summary>
/// Writes the phases of a transition: <c>1-certificates.yml</c>, or a directory with that name if the inventory has
/// several files, and a <c>README.md</c> that explains them. It doesn't overwrite files with other content.
/// </summary>
/// <param name="bundle">The bundle's name, which all phases keep.</param>
internal sealed class TransitionFiles(string directory, string bundle)
{
    /// <returns>The path of each phase, with its compilation.</returns>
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
            var sources = AddInventoryName(phase.Sources);
            var paths =
                sources.Length == 1
                    ? [Path.Join(directory, name + ".yml")]
                    : sources.Select(s => Path.Join(directory, name, Path.GetFileName(s.Path))).ToArray();
            files.AddRange(paths.Zip(sources, (path, source) => (path, source.Text)));
            written.Add(
                (sources.Length == 1 ? paths[0] : Path.Join(directory, name), Compilation.Run(sources, bundle))
            );
            readme.Line().Line($"## {name}").Line();
            readme.Line(string.Join('\n', phase.Notes));
        }

        files.Add((Path.Join(directory, "README.md"), readme.ToString()));
        LinkPolicy.Check(directory);
        foreach (var (path, _) in files)
            LinkPolicy.CheckToWrite(path);
        if (
            files
                .Where(f => File.Exists(f.Path) && File.ReadAllText(f.Path) != f.Text)
                .Select(f => f.Path)
                .Concat(FindForeignFiles(written, files))
                .FirstOrDefault() is
            { } other
        )
            throw new InputException(
                $"{other} already exists with other content. Remove it, or choose another directory."
            );
        foreach (var (path, text) in files)
            WriteFile(path, text);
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
            .Except(files.Select(f => f.Path), StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);

    /// <summary>
    /// Adds a name, because an inventory without one is named after its file, and each phase has another.
    /// </summary>
    private ImmutableArray<SourceText> AddInventoryName(ImmutableArray<SourceText> sources)
    {
        if (HasName(sources))
            return sources;
        var lines = sources[0].Text.Split('\n').ToList();
        var first = lines.FindIndex(l => l.Length > 0 && char.IsAsciiLetter(l[0]));
        if (first >= 0)
            lines.Insert(first, $"name: \"{bundle}\"" + (lines[first].EndsWith('\r') ? "\r" : ""));
        var named = sources.SetItem(0, new SourceText(sources[0].Path, string.Join('\n', lines)));
        return HasName(named)
            ? named
            : throw new InputException(
                $"{sources[0].Path} has no name, so each phase would be another bundle. Add `name: \"{bundle}\"` to it."
            );
    }

    private bool HasName(ImmutableArray<SourceText> sources) =>
        Compilation.Run(sources, bundle + "-unnamed").Topology?.Name == bundle;

    private static void WriteFile(string path, string text)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path) ?? ".");
            File.WriteAllText(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't write {path}: {e.Message}");
        }
    }
}
