namespace ConsulGen.Plan;

public enum HostChangeKind
{
    Added,
    Changed,
    Removed,
}

/// <summary>Hosts of a datacenter with the same change. It keeps the text of a plan short.</summary>
/// <param name="Role">server, client or load_balancer.</param>
/// <param name="Hosts">In natural order of names.</param>
/// <param name="Keys">The changes of the first host. <see cref="VaryingKeys"/> has the keys that differ. Empty for new
/// or removed hosts.</param>
public sealed record ChangeGroup(
    string Datacenter,
    string Role,
    HostChangeKind Kind,
    ImmutableArray<string> Hosts,
    ImmutableArray<KeyChange> Keys
)
{
    /// <summary>Paths of keys whose values differ between the hosts.</summary>
    public ImmutableHashSet<string> VaryingKeys { get; init; } = [];

    /// <summary>The changes of each of <see cref="Hosts"/>, in the order of <see cref="Keys"/>.</summary>
    public ImmutableArray<ImmutableArray<KeyChange>> KeysByHost { get; init; } = [];

    /// <summary>Changed files, relative to the hosts' directories. Empty for new or removed hosts.</summary>
    public ImmutableArray<FileChange> Files { get; init; } = [];

    public ChangeClass Class => Keys.IsEmpty ? ChangeClass.NoEffect : Keys.Max(k => k.Class);

    /// <summary>Ordered by datacenter, then servers first, then by the groups' first hosts.</summary>
    /// <param name="withFiles">False if one of the inventories can't be built.</param>
    public static ImmutableArray<ChangeGroup> GroupHosts(TopologyChange change, bool withFiles) =>
        [
            .. change
                .Agents.Select(a => new HostChange(a.Old, a.New, a.Agent.Role.Name, a.Keys))
                .Concat(change.LoadBalancers.Select(b => new HostChange(b.Old, b.New, "load_balancer", b.Keys)))
                .Where(h => h.Kind != HostChangeKind.Changed || !h.Keys.IsEmpty)
                .GroupBy(h => h.Signature, StringComparer.Ordinal)
                .Select(g => Group([.. g], withFiles ? change : null))
                .OrderBy(g => g.Datacenter, StringComparer.Ordinal)
                .ThenBy(g =>
                    g.Role switch
                    {
                        "server" => 0,
                        "client" => 1,
                        _ => 2,
                    }
                ),
        ];

    /// <param name="bundles">The topologies whose files are compared. Null for none.</param>
    private static ChangeGroup Group(List<HostChange> hosts, TopologyChange? bundles)
    {
        var first = hosts.Find(h => h.Host.IsManaged) ?? hosts[0];
        return new ChangeGroup(
            first.Host.Datacenter,
            first.Role,
            first.Kind,
            [.. hosts.Select(h => h.Host.Name)],
            first.Keys
        )
        {
            KeysByHost = [.. hosts.Select(h => h.Keys)],
            VaryingKeys =
            [
                .. first
                    .Keys.Where((key, i) => !hosts.TrueForAll(h => IsSameChange(h.Keys[i], key)))
                    .Select(k => k.Path),
            ],
            // Hosts with the same changed keys have the same changed files.
            Files =
                bundles is not null && first is { Old: { } old, New: { } next }
                    ? FileDifference.CompareHostFiles(old, next, bundles)
                    : [],
        };
    }

    /// <summary>
    /// Lists change in the same way if the same items are added and removed. For example, each server joins all others.
    /// </summary>
    private static bool IsSameChange(KeyChange a, KeyChange b)
    {
        if (ValueComparison.AreEqual(a.Old, b.Old) && ValueComparison.AreEqual(a.New, b.New))
            return true;
        if (
            a is not { Old: ListValue oldA, New: ListValue newA }
            || b is not { Old: ListValue oldB, New: ListValue newB }
        )
            return false;
        var (removed, added) = ListDifference.Create(oldA, newA);
        var (alsoRemoved, alsoAdded) = ListDifference.Create(oldB, newB);
        return removed.Length + added.Length > 0 && Same(removed, alsoRemoved) && Same(added, alsoAdded);

        static bool Same(ImmutableArray<Value> x, ImmutableArray<Value> y) =>
            ValueComparison.AreEqual(new ListValue(x), new ListValue(y));
    }

    private sealed record HostChange(Host? Old, Host? New, string Role, ImmutableArray<KeyChange> Keys)
    {
        public Host Host => New ?? Old ?? throw new InvalidOperationException("a host changes from nothing to nothing");

        public HostChangeKind Kind =>
            Old is null ? HostChangeKind.Added
            : New is null ? HostChangeKind.Removed
            : HostChangeKind.Changed;

        public string Signature =>
            string.Join(
                '\n',
                Keys.Select(k => $"{k.Path} {k.Class} {k.Old is null} {k.New is null}")
                    .Prepend($"{Host.Datacenter} {Role} {Kind}")
            );
    }
}
