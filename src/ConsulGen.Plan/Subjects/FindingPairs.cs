using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Settles which findings the old inventory has too, also if it suppresses them. Two findings are the same if they
/// have one identity at the same keys. A finding stays the same if its key moves to another level, or if it is renamed.
/// </summary>
/// <param name="old">Null for a first start.</param>
internal sealed class FindingPairs(CompiledInventory? old, CompiledInventory next, TopologyChange change)
{
    private readonly FindingSubjects _newSubjects = new(next);
    private FindingSubjects? _oldSubjects;
    private bool? _renamesAgentKeys;

    /// <summary>The keys in the new inventory whose values have changed for a host or the cluster.</summary>
    private HashSet<string> ChangedKeys =>
        field ??= [.. change.Differences.Select(difference => Join(_newSubjects.FindKeys(difference.Span)))];

    /// <summary>The old name of each renamed service and app.</summary>
    private ILookup<string, string> OldNames =>
        field ??= ListRenames(change.Pairs.Instances, instance => instance.Id)
            .Concat(ListRenames(change.Pairs.Apps, instance => instance.App.Name))
            .ToLookup(names => names.New, names => names.Old);

    private bool RenamesAgentKeys => _renamesAgentKeys ??= change.Agents.Any(a => a.Keys.Any(key => key.IsRename));

    /// <param name="findings">Some of the new inventory's visible or suppressed findings.</param>
    public List<Finding> FindNew(IEnumerable<Finding> findings)
    {
        var asked = findings.ToList();
        if (old is null || asked.Count == 0)
            return asked;
        var rules = asked.Select(finding => finding.Rule).ToHashSet();
        var before = Locate(old, _oldSubjects ??= new(old), rules);
        var after = Locate(next, _newSubjects, rules);
        if (before.Count == 0)
            return asked;

        RemovePairs(before, after, one => one.Finding.IdentifyAt(Join([.. one.Keys ?? [], one.Name])));
        var candidates = before.ToLookup(one => one.Kind);
        after.RemoveAll(one => HasMoved(one, candidates[one.Kind]));
        // If no setting has changed, the author has only written the same inventory in another way.
        if (after.Count > 0 && change.Differences.IsEmpty)
            RemovePairs(before, after, one => one.Finding.Rule);
        var added = after.Select(one => one.Finding.Identity).ToHashSet();
        return asked.FindAll(finding => added.Contains(finding.Identity));
    }

    private static List<Located> Locate(Compilation inventory, FindingSubjects subjects, HashSet<string> rules)
    {
        // A lowered finding is both visible and suppressed.
        var hidden = inventory.Suppressed.ExceptBy(inventory.Findings.Select(f => f.Identity), f => f.Identity);
        var findings = inventory.Findings.Concat(hidden).Where(finding => rules.Contains(finding.Rule));
        return [.. findings.Select(finding => new Located(finding, subjects))];
    }

    /// <summary>Each old finding stands for one new finding with an equal key.</summary>
    private static void RemovePairs<TKey>(List<Located> before, List<Located> after, Func<Located, TKey> getKey)
        where TKey : notnull
    {
        var waiting = before.GroupBy(getKey).ToDictionary(same => same.Key, same => new Queue<Located>(same));
        var paired = new HashSet<Located>();
        foreach (var one in after)
            if (waiting.TryGetValue(getKey(one), out var queue) && queue.TryDequeue(out var earlier))
                paired.UnionWith([one, earlier]);
        before.RemoveAll(paired.Contains);
        after.RemoveAll(paired.Contains);
    }

    /// <summary>Whether old findings at other keys were about the same setting of the same hosts.</summary>
    private bool HasMoved(Located finding, IEnumerable<Located> candidates)
    {
        var earlier = candidates.Where(one => HaveSameSetting(one, finding)).ToList();
        if (earlier.Count == 0)
            return false;
        if (finding.Hosts.Count == 0 || earlier.Exists(one => one.Hosts.Count == 0))
            return earlier.Exists(one => AreInOneDatacenter(one, finding));
        // A group can grow, so an added host counts only if the finding has no other hosts.
        var pairs = finding.Hosts.Select(change.Pairs.Hosts.Find).Where(pair => pair.IsSuccession).ToList();
        var known = earlier.SelectMany(one => one.Hosts, (_, host) => host.BundlePath).ToHashSet();
        if (pairs.Count == 0)
            return false;
        // A finding about several hosts stands at the first one. If that goes, it moves to a line that hasn't changed.
        return pairs.TrueForAll(pair => known.Contains(pair.Old!.BundlePath)) || !IsChanged(finding);
    }

    private bool IsChanged(Located finding) =>
        finding.Keys is not { } keys
        || Enumerable.Range(1, keys.Length).Any(length => ChangedKeys.Contains(Join(keys.Take(length))));

    private static string Join(IEnumerable<string>? keys) => string.Join('\n', keys ?? []);

    private bool HaveSameSetting(Located before, Located after)
    {
        if (before.Setting is not { } earlier || after.Setting is not { } later)
            return true;
        // Consul has renamed many keys, such as `ca_file` to `tls.defaults.ca_file`.
        if (earlier is ["agent", ..] && later is ["agent", ..] && RenamesAgentKeys)
            return true;
        // A mapping without braces has the position of its first key.
        var (braced, other) = before.IsAtBrace ? (earlier, later) : (later, earlier);
        if (before.IsAtBrace != after.IsAtBrace && braced.SequenceEqual(other.SkipLast(1)))
            return true;
        return earlier.Length == later.Length
            && earlier.Zip(later).All(keys => IsSameName(keys.First, keys.Second))
            && IsSameName(before.Name, after.Name);
    }

    private bool IsSameName(string before, string after) => before == after || OldNames[after].Contains(before);

    /// <summary>A datacenter that is gone can have been renamed.</summary>
    private bool AreInOneDatacenter(Located before, Located after) =>
        before.Keys is not ["datacenters", var earlier, ..]
        || after.Keys is not ["datacenters", var later, ..]
        || earlier == later
        || change.Datacenter(earlier)?.New is null;

    private static IEnumerable<(string Old, string New)> ListRenames<T>(
        IEnumerable<Pair<T>> pairs,
        Func<T, string> getName
    )
        where T : class =>
        pairs.Where(pair => pair.IsSuccession).Select(pair => (getName(pair.Old!), getName(pair.New!))).Distinct();

    /// <summary>A finding with the parts of its subject. Hosts are found only if the keys don't decide.</summary>
    private sealed class Located(Finding finding, FindingSubjects subjects)
    {
        public Finding Finding => finding;

        public (string Rule, int Condition) Kind => (finding.Rule, finding.Condition);

        /// <summary>Null in a file other than the inventory's, such as a list of hosts.</summary>
        public ImmutableArray<string>? Keys { get; } = subjects.FindKeys(finding.Span);

        public ImmutableArray<string>? Setting => Keys is { } keys ? FindingSubjects.RemoveLevel(keys) : null;

        /// <summary>
        /// The name at its position, such as an item of <c>uses.services</c>. Empty for a key, and for a number, an
        /// address or a version, because another one of these is the same mistake.
        /// </summary>
        public string Name
        {
            get
            {
                var text = finding.Span.Text.Trim('"', '\'');
                return text is [var first, ..] && char.IsLetter(first) && text != Keys?.LastOrDefault() ? text : "";
            }
        }

        public bool IsAtBrace => (finding.Span with { Length = 1 }).Text == "{";

        public List<Host> Hosts => field ??= [.. subjects.FindHosts(finding)];
    }
}
