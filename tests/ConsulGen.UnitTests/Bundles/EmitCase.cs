using System.Collections.Concurrent;

namespace ConsulGen.Tests;

/// <summary>An inventory in <c>Cases/emit</c>, and the parts of its bundle that its snapshots show.</summary>
/// <remarks>
/// In <c>NAME.yml</c>, the comment <c># snapshot: SELECTOR...</c> defines the snapshot <c>NAME</c>, and
/// <c># snapshot SUBJECT: SELECTOR...</c> the snapshot <c>NAME.SUBJECT</c>. Comments for the same snapshot add up.
/// <see cref="FileSelector"/> has the syntax of a selector.
/// </remarks>
internal sealed class EmitCase
{
    /// <summary>For all cases without a <c>name</c>, so that it isn't a difference between their files.</summary>
    private const string ClusterName = "demo";

    private static readonly ConcurrentDictionary<string, Lazy<EmitCase>> Loaded = [];

    private readonly string _inventory;
    private readonly Lazy<List<BundleFile>> _bundle;
    private readonly ILookup<string, FileSelector> _selectorsBySnapshot;

    private EmitCase(string name)
    {
        _bundle = new(Build);
        _inventory = Cases.Inventory("emit", name);
        var selectors =
            from comment in Regex.Matches(_inventory, "^# snapshot( [a-z0-9-]+)?: (.+)$", RegexOptions.Multiline)
            from word in comment.Groups[2].Value.Split(' ')
            select (Snapshot: name + comment.Groups[1].Value.Replace(' ', '.'), Selector: new FileSelector(word));
        _selectorsBySnapshot = selectors.ToLookup(s => s.Snapshot, s => s.Selector, StringComparer.Ordinal);
    }

    /// <summary>The names of its snapshots, such as <c>ipv6.firewall</c>.</summary>
    public IEnumerable<string> Snapshots => _selectorsBySnapshot.Select(selectors => selectors.Key);

    /// <summary>The vendored bundle. The test fails if the inventory has a finding.</summary>
    public List<BundleFile> Files => _bundle.Value;

    /// <summary>Returns the same object for each name, so that all tests share its bundle.</summary>
    public static EmitCase Load(string name) => Loaded.GetOrAdd(name, _ => new(() => new(name))).Value;

    /// <summary>Returns what one snapshot shows of the bundle. The test fails if a selector matches nothing.</summary>
    public List<ShownFile> SelectFiles(string snapshot)
    {
        var bundle = Files;
        var unused = _selectorsBySnapshot[snapshot].ToList();
        List<ShownFile> shown = [];
        foreach (var file in bundle)
        {
            var selectors = _selectorsBySnapshot[snapshot].Where(selector => selector.MatchesPath(file.Path)).ToList();
            if (selectors.Count == 0)
                continue;
            var all = ReadableText.ReadLines(file, bundle);
            unused.RemoveAll(selector => selectors.Contains(selector) && selector.FindLines(all).Any());
            var lines = FileSelector.Apply(selectors, all);
            if (lines.Length > 0)
                shown.Add(new(file.Path, file.Executable, lines, selectors, IsExcerpt: lines.Length < all.Length));
        }

        Assert.True(unused.Count == 0, $"{snapshot}: nothing in the bundle matches {string.Join(' ', unused)}");
        return shown;
    }

    /// <summary>A comment <c># output: DIRECTORY</c> stands for <c>--output</c>.</summary>
    private List<BundleFile> Build()
    {
        var compilation = Inputs.Compile(_inventory, ClusterName);
        Assert.Empty(compilation.Findings.Select(Inputs.Show));
        var output = Regex.Match(_inventory, "^# output: (.+)$", RegexOptions.Multiline).Groups[1];
        return [.. Inputs.Built(compilation, true, output.Success ? output.Value : null).Files];
    }
}

/// <summary>What a snapshot shows of one file.</summary>
/// <param name="Selectors">Those that match its path.</param>
/// <param name="IsExcerpt">Whether the selectors leave out some of its lines.</param>
internal sealed record ShownFile(
    string Path,
    bool IsExecutable,
    string[] Lines,
    IReadOnlyList<FileSelector> Selectors,
    bool IsExcerpt
);
