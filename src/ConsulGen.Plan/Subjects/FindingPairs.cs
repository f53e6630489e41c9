using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Settles which facts the old inventory has too, also if it suppresses them. A fact about a host is known if that host
/// had it, or if a new host only inherits a line that had it. A fact about a line is known if the same keys had it,
/// also if they have moved to another level, or were renamed.
/// </summary>
/// <param name="old">Null for a first start.</param>
internal sealed class FindingPairs(CompiledInventory? old, CompiledInventory next, TopologyChange change)
{
    private readonly FindingSubjects _newSubjects = new(next);
    private FindingSubjects? _oldSubjects;
    private bool? _renamesAgentKeys;

    /// <summary>The new inventory's facts that the old one lacks, for each rule that was asked for.</summary>
    private readonly Dictionary<string, HashSet<FactId>> _added = [];

    /// <summary>The old name of each renamed service and app.</summary>
    private ILookup<string, string> OldNames =>
        field ??= ListRenames(change.Pairs.Instances, instance => instance.Id)
            .Concat(ListRenames(change.Pairs.Apps, instance => instance.App.Name))
            .ToLookup(names => names.New, names => names.Old);

    private bool RenamesAgentKeys => _renamesAgentKeys ??= change.Agents.Any(a => a.Keys.Any(key => key.IsRename));

    /// <param name="findings">Some of the new inventory's visible or suppressed findings.</param>
    public IEnumerable<Finding> FindNew(IEnumerable<Finding> findings) => findings.Select(FindNew).OfType<Finding>();

    /// <summary>The finding about only its new facts. Null if it has none.</summary>
    public Finding? FindNew(Finding finding)
    {
        if (old is null)
            return finding;
        var added = _added.GetOrAdd(finding.Rule, rule => FindAdded(old, rule));
        return finding.KeepFacts(fact => added.Contains(new(finding, fact)));
    }

    private HashSet<FactId> FindAdded(CompiledInventory earlier, string rule)
    {
        var before = Locate(earlier, _oldSubjects ??= new(earlier), rule);
        var after = Locate(next, _newSubjects, rule);
        // Finding the hosts of a line walks through the whole inventory, and only facts about hosts need that.
        var byHost = (after.Exists(one => one.Fact.Host is not null) ? before : [])
            .SelectMany(one => one.Hosts, (one, host) => (Key: (one.Condition, host.BundlePath), Fact: one))
            .ToLookup(pair => pair.Key, pair => pair.Fact);
        var shared = before.Where(one => !one.IsOwn).DistinctBy(one => (one.Condition, one.Fact.Span)).ToList();
        // If no setting has changed, the author has only written the same inventory in another way.
        var isRewritten = before.Count > 0 && change.Differences.IsEmpty;
        after.RemoveAll(one => one.Fact.Host is not null && one.Hosts.TrueForAll(host => IsKnown(one, host)));

        RemovePairs(before, after, one => (one.Finding.IdentifyAt(Join([.. one.Keys ?? [], one.Name])), one.Fact.Host));
        var candidates = before.ToLookup(one => one.Condition);
        after.RemoveAll(one => one.Fact.Host is null && HasMoved(one, candidates[one.Condition]));
        if (isRewritten)
            RemovePairs(before, after, _ => rule);
        return [.. after.Select(one => one.Id)];

        bool IsKnown(Located fact, Host host) =>
            change.Pairs.Hosts.Find(host) is { IsSuccession: true, Old: { } former }
                ? byHost[(fact.Condition, former.BundlePath)].Any(one => HaveSameSetting(one, fact))
                : !fact.IsOwn && shared.Exists(one => IsSameLine(one, fact));
    }

    private bool IsSameLine(Located before, Located after) =>
        before.Condition == after.Condition && HaveSameSetting(before, after) && AreInOneDatacenter(before, after);

    private static List<Located> Locate(Compilation inventory, FindingSubjects subjects, string rule)
    {
        var shown = List(inventory.Findings).ToList();
        // A lowered finding is both visible and suppressed.
        var visible = shown.Select(one => one.Id).ToHashSet();
        return [.. shown, .. List(inventory.Suppressed).Where(one => !visible.Contains(one.Id))];

        IEnumerable<Located> List(IEnumerable<Finding> findings) =>
            from finding in findings
            where finding.Rule == rule
            from fact in finding.Facts
            select new Located(finding, fact, subjects);
    }

    /// <summary>Each old fact stands for one new fact with an equal key.</summary>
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
        return pairs.Count > 0 && pairs.TrueForAll(pair => known.Contains(pair.Old!.BundlePath));
    }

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

    /// <summary>Identifies a fact within one inventory, whichever other facts its finding has.</summary>
    private readonly record struct FactId(FindingIdentity Finding, SourceSpan Span, string? Host, string? Datacenter)
    {
        public FactId(Finding finding, Fact fact)
            : this(Identify(finding), fact.Span, fact.Host, fact.Datacenter) { }

        private static FindingIdentity Identify(Finding finding) =>
            finding.IdentifyAt("") with { Subject = finding.Subject with { Hosts = [] } };
    }

    /// <summary>A fact with what its position shows.</summary>
    private sealed class Located(Finding finding, Fact fact, FindingSubjects subjects)
    {
        public Finding Finding => finding;

        public Fact Fact => fact;

        public FactId Id => new(finding, fact);

        public string Condition => finding.Condition ?? "";

        /// <summary>Null in a file other than the inventory's, such as a list of hosts.</summary>
        public ImmutableArray<string>? Keys { get; } = subjects.FindKeys(fact.Span);

        public ImmutableArray<string>? Setting => Keys is { } keys ? FindingSubjects.RemoveLevel(keys) : null;

        public string Name => subjects.FindName(fact.Span);

        public bool IsAtBrace => (fact.Span with { Length = 1 }).Text == "{";

        public bool IsOwn => subjects.IsOwn(fact);

        public List<Host> Hosts => field ??= [.. subjects.FindHosts(fact)];
    }
}
