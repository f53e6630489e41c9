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
        return _files[uri] = file.With(Compile(file));
    }

    /// <summary>The files whose findings can have changed since the last call. Null if nothing has.</summary>
    public IEnumerable<OpenFile>? TakeEdited()
    {
        if (_edited.Count == 0)
            return null;
        var edited = _edited.Select(Find).OfType<OpenFile>().ToList();
        _edited.Clear();
        return edited;
    }

    /// <summary>The findings in files that an open one names, but that aren't open, by URI.</summary>
    public ILookup<string, Finding> FindingsElsewhere() =>
        _files
            .Values.SelectMany(file => file.Meaning?.Findings ?? [], (file, finding) => (file, finding))
            .Where(f => f.finding.Span.Exists && !_files.Values.Any(o => o.Source.Path == f.finding.Span.Path))
            .DistinctBy(f => (f.finding.Span.Path, f.finding.Span.Line, f.finding.Span.Column, f.finding.Message))
            .ToLookup(f => f.file.UriOf(f.finding.Span.Source!), f => f.finding);

    /// <summary>Also marks the inventories that use the file, or that can have it as a part.</summary>
    public void MarkChanged(string uri)
    {
        _edited.Add(uri);
        var isPart = _files.GetValueOrDefault(uri) is not { } edited || !Has(edited.Source, "datacenters:");
        foreach (var file in _files.Values.ToList())
            if (
                file.Uri == uri
                || file.Meaning is not { Files.Length: 1, IsIncomplete: false, Topology: not null }
                || (isPart && DirectoryOf(file.Uri) == DirectoryOf(uri))
            )
            {
                _files[file.Uri] = new OpenFile(file.Uri, file.Source) { View = file.View };
                _edited.Add(file.Uri);
            }
    }

    /// <summary>
    /// Compiles the file, or its directory if it is a part of one. An incomplete base is compiled with the first
    /// inventory that extends it.
    /// </summary>
    private Compilation Compile(OpenFile file)
    {
        if (PathOf(file.Uri) is not { } path)
            return Compilation.Run([file.Source], Path.GetFileNameWithoutExtension(file.Source.Path));
        var open = _files.Values.ToLookup(f => f.Source.Path, f => f.Source, StringComparer.Ordinal);
        var editor = context with { IsQuiet = true, BeforeRead = name => open[name].FirstOrDefault() };
        try
        {
            var directory = InventoryInput.From(Path.GetDirectoryName(path)!, editor);
            if (directory.Sources.Contains(file.Source) && directory.Sources.Any(s => IsPart(s, directory.Sources)))
                return directory.Compile();
        }
        catch (InputException)
        {
            // The file is checked without its directory.
        }

        return BaseInventory.Resolve(path, open.Select(f => f.Key), editor)[0].Inventory;
    }

    /// <summary>Whether the file has <c>consulgen: 1</c> but no datacenters, and is no base and has none.</summary>
    private static bool IsPart(SourceText file, IEnumerable<SourceText> all) =>
        Has(file, "consulgen:")
        && !Has(file, "datacenters:")
        && !Has(file, "extends:")
        && !all.Any(o => Has(o, "extends:") && o.Text.Contains(Path.GetFileName(file.Path), StringComparison.Ordinal));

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

    public IEnumerable<Finding> Findings =>
        Meaning?.Findings.Where(f => !f.Span.Exists || ReferenceEquals(f.Span.Source, Source)) ?? [];

    /// <summary>The URI of this file, or of another one of its inventory.</summary>
    public string UriOf(SourceText source) => source.Path == Source.Path ? Uri : new Uri(source.Path).AbsoluteUri;

    public OpenFile With(Compilation compilation) =>
        this with
        {
            Meaning = compilation,
            View = compilation.Topology is { } topology ? new InventoryView(compilation, topology) : View,
        };
}
