namespace ConsulGen.Cli;

/// <summary>The files that are open in the editor. Their text has priority over the file on disk.</summary>
internal sealed class OpenFiles(CliContext context)
{
    private readonly Dictionary<string, OpenFile> _files = new(StringComparer.Ordinal);
    private readonly HashSet<string> _edited = new(StringComparer.Ordinal);

    public void Set(string uri, string text)
    {
        var view = _files.GetValueOrDefault(uri)?.View;
        _files[uri] = new OpenFile(uri, new SourceText(PathOf(uri) ?? uri, text)) { View = view };
        MarkChanged(uri);
    }

    public void Close(string uri)
    {
        if (_files.Remove(uri))
            MarkChanged(uri);
    }

    /// <summary>Null if the file isn't open.</summary>
    public OpenFile? Find(string uri)
    {
        if (_files.GetValueOrDefault(uri) is not { } file || file.Meaning is not null)
            return _files.GetValueOrDefault(uri);
        var (sources, name) = SourcesOf(file);
        return _files[uri] = file.Read(sources, name);
    }

    /// <summary>The files whose findings can have changed since the last call.</summary>
    public IEnumerable<OpenFile> TakeEdited()
    {
        var edited = _edited.Select(Find).OfType<OpenFile>().ToList();
        _edited.Clear();
        return edited;
    }

    /// <summary>Also marks files in the same directory, which can belong to the same inventory.</summary>
    private void MarkChanged(string uri)
    {
        var isPart = _files.GetValueOrDefault(uri) is not { } edited || !Has(edited.Source, "datacenters:");
        var directory = DirectoryOf(uri);
        foreach (
            var file in _files
                .Values.Where(f => f.Uri == uri || (DirectoryOf(f.Uri) == directory && (isPart || f.Uris.Count > 1)))
                .ToList()
        )
        {
            _files[file.Uri] = new OpenFile(file.Uri, file.Source) { View = file.View };
            _edited.Add(file.Uri);
        }
    }

    /// <summary>
    /// The file, or all files of its directory if it has <c>consulgen: 1</c> but no datacenters, because it is only a
    /// part of an inventory then.
    /// </summary>
    private (IReadOnlyList<(SourceText Source, string Uri)> Sources, string Name) SourcesOf(OpenFile file)
    {
        (IReadOnlyList<(SourceText, string)>, string) alone = (
            [(file.Source, file.Uri)],
            Path.GetFileNameWithoutExtension(file.Source.Path)
        );
        if (DirectoryOf(file.Uri) is not { } directory)
            return alone;
        try
        {
            var read = InventoryInput.From(directory, context);
            var open = _files.Values.ToDictionary(f => f.Source.Path, StringComparer.Ordinal);
            var sources = read.Sources.Select(s => open.GetValueOrDefault(s.Path)?.Source ?? s).ToList();
            return sources.Contains(file.Source) && sources.Exists(s => Has(s, "consulgen:") && !Has(s, "datacenters:"))
                ? (
                    [.. sources.Select(s => (s, open.GetValueOrDefault(s.Path)?.Uri ?? new Uri(s.Path).AbsoluteUri))],
                    read.Name
                )
                : alone;
        }
        catch (InputException)
        {
            return alone;
        }
    }

    private static bool Has(SourceText source, string key) =>
        source.Text.StartsWith(key, StringComparison.Ordinal)
        || source.Text.Contains('\n' + key, StringComparison.Ordinal);

    private static string? DirectoryOf(string uri) => PathOf(uri) is { } path ? Path.GetDirectoryName(path) : null;

    /// <summary>Null for a text that was never saved.</summary>
    private static string? PathOf(string uri) =>
        Uri.TryCreate(uri, UriKind.Absolute, out var parsed) && parsed.IsFile
            ? parsed.LocalPath.Replace('\\', '/')
            : null;
}

/// <summary>A file in the editor, with the compilation of its inventory.</summary>
/// <param name="Uri">The editor's name for the file.</param>
internal sealed record OpenFile(string Uri, SourceText Source)
{
    /// <summary>Null after an edit, until it is needed.</summary>
    public Compilation? Meaning { get; private init; }

    /// <summary>The view of the last valid text. Editors need it while a line is half typed.</summary>
    public InventoryView? View { get; init; }

    /// <summary>The URI of each file of the inventory.</summary>
    public IReadOnlyDictionary<SourceText, string> Uris { get; private init; } = new Dictionary<SourceText, string>();

    public IEnumerable<Finding> Findings =>
        Meaning?.Findings.Where(f => !f.Span.Exists || ReferenceEquals(f.Span.Source, Source)) ?? [];

    /// <summary>Compiles the inventory.</summary>
    public OpenFile Read(IReadOnlyList<(SourceText Source, string Uri)> sources, string name)
    {
        var compilation = Compilation.Run([.. sources.Select(s => s.Source)], name);
        var view = compilation.Topology is { } topology ? new InventoryView(compilation, topology) : View;
        return this with { Meaning = compilation, Uris = sources.ToDictionary(s => s.Source, s => s.Uri), View = view };
    }
}
