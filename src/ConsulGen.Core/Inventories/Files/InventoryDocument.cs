using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Combines the files of an inventory, its bases and its lists of hosts into one YAML tree.</summary>
public sealed partial class InventoryDocument(ReferencedFiles files, FindingBag findings)
{
    public const string Rule = "invalid-extends";

    private const int MaxBases = 32;

    /// <summary>Each base once, after its own bases.</summary>
    private readonly List<(SourceText Source, YamlMapping Root)> _bases = [];
    private readonly HostsFrom _hostsFrom = new(files);
    private readonly Dictionary<SourceText, YamlMapping?> _trees = [];
    private int _remainingNodes = Limits.Nodes;

    /// <summary>The files that <c>extends</c> names, directly or through another base.</summary>
    public IEnumerable<SourceText> Bases => _bases.Select(b => b.Source);

    /// <summary>Each YAML file that was parsed, as it is written. Null for one with a mistake in its syntax.</summary>
    public IReadOnlyDictionary<SourceText, YamlMapping?> Trees => _trees;

    /// <summary>The files that <c>hosts_from</c> names, without the values that it doesn't use.</summary>
    public IEnumerable<SourceText> HostLists => _hostsFrom.Lists;

    /// <inheritdoc cref="HostsFrom.Names"/>
    public IReadOnlyDictionary<SourceText, SourceSpan> HostListNames => _hostsFrom.Names;

    /// <inheritdoc cref="HostsFrom.WholeLists"/>
    public IEnumerable<(SourceText File, SourceSpan Name)> WholeHostLists => _hostsFrom.WholeLists;

    /// <inheritdoc cref="HostsFrom.Exports"/>
    public IEnumerable<SourceText> HostExports => _hostsFrom.Exports;

    /// <inheritdoc cref="HostsFrom.ExportPaths"/>
    public IEnumerable<string> AnsibleExports => _hostsFrom.ExportPaths;

    /// <inheritdoc cref="HostsFrom.ListProtected"/>
    public IEnumerable<ProtectedValue> ListProtectedVariables(Func<string, Protection?> findProtection) =>
        _hostsFrom.ListProtected(findProtection);

    /// <summary>Parses the files, and merges them with their bases and lists of hosts. Mistakes are findings.</summary>
    /// <param name="sources">One file, or the files of a directory in the order of their names.</param>
    /// <returns>Null if a file can't be read, which the findings explain.</returns>
    public YamlMapping? Read(IReadOnlyList<SourceText> sources)
    {
        // In a directory, a file with only comments adds nothing.
        var filled = sources.Where(source => !HasOnlyComments(source)).DefaultIfEmpty(sources[0]);
        var documents = filled.Select(source => (Source: source, Root: Parse(source))).ToList();
        if (documents.Exists(document => document.Root is null))
            return null;
        foreach (var (source, document) in documents)
            if (!AddBases(document!, [source]))
                return null;
        // If a file of the directory is also a base, use it only as a base.
        var parts = documents.Where(d => !Bases.Any(d.Source.IsSameFile)).Select(d => d.Root!).ToList();
        if (YamlMerge.Merge(parts, findings) is not { } own)
            return null;
        var overrides = new YamlOverride(findings);
        var root = _bases
            .Select(b => b.Root)
            .Append(own)
            .Select(layer => ListAdditions.Mark(layer, findings))
            .Select(YamlOverride.KeepAccessOrder)
            .Aggregate(overrides.ApplyToInventory);
        return _hostsFrom.Expand(overrides.ApplyRangeExceptions(root), findings);
    }

    private static bool HasOnlyComments(SourceText source) => !LineWithContent().IsMatch(source.Text);

    private YamlMapping? Parse(SourceText source)
    {
        var syntaxFindings = new FindingBag();
        var document = YamlReader.Read(source, syntaxFindings, ref _remainingNodes);
        // Such a character is the cause of any error in the syntax, and can hide each key.
        var hasPasted = PastedCharacters.Report(source, findings);
        if (hasPasted ? document is null : OtherFileFormat.Report(source, document, findings))
            return null;
        findings.Add(syntaxFindings);
        return _trees[source] = document;
    }

    /// <param name="chain">The files that lead to the document, with its own at the end.</param>
    /// <returns>False after a finding.</returns>
    private bool AddBases(YamlMapping document, ImmutableArray<SourceText> chain)
    {
        if (document["extends"] is not { IsNull: false } value)
            return true;
        foreach (var name in value is YamlSequence list ? list.Items : [value])
            if (!AddBase(name, chain))
                return false;
        return true;
    }

    private bool AddBase(YamlNode node, ImmutableArray<SourceText> chain)
    {
        if (node is not YamlScalar name || Path.GetExtension(name.Text) is not (".yml" or ".yaml"))
            return Refuse("A base must be a `.yml` or `.yaml` file.", "Write `extends: base.yml`, or a list of files.");
        if (files.ReadPart(name, Rule, findings) is not { } source)
            return false;
        if (chain.Any(source.IsSameFile))
        {
            var loop = chain.SkipWhile(file => !source.IsSameFile(file)).Append(source).Select(file => file.Path);
            return Refuse(
                $"These files extend each other in a loop: {string.Join(" -> ", loop)}.",
                "Move what they share to a third file, and extend that."
            );
        }

        if (Bases.Any(source.IsSameFile))
            return true;
        if (_bases.Count + chain.Length > MaxBases)
            return Refuse($"The inventory has more than {Limits.Count(MaxBases)} bases.", "Combine some of them.");
        var root = HasOnlyComments(source) ? new YamlMapping(name.Span, []) : Parse(source);
        var isRead = root is not null && AddBases(root, chain.Add(source));
        // A base with a mistake is listed too, so that `lint --fix` can repair it.
        _bases.Add((source, root ?? new YamlMapping(name.Span, [])));
        return isRead;

        bool Refuse(string message, string help)
        {
            findings.Add(Rule, node.Span, message, help);
            return false;
        }
    }

    [GeneratedRegex(@"(?:^|\r)(?!(?:---|\.\.\.)[ \t]*(?:#|\r|$))[ \t]*[^\s#]", RegexOptions.Multiline)]
    private static partial Regex LineWithContent();
}
