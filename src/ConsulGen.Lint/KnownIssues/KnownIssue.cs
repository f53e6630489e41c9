using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A bug of some Consul releases, if an inventory can show that it is affected.</summary>
/// <param name="since">The first releases with the bug, or the oldest known release.</param>
/// <param name="fixedIn">The first releases without it. Null if none is known.</param>
/// <param name="condition">What an affected inventory has, in Markdown.</param>
/// <param name="consequence">What happens, as sentences.</param>
public sealed class KnownIssue(
    string since,
    string? fixedIn,
    string condition,
    Func<Agent, Datacenter, bool> affectsAgent,
    string consequence,
    string source,
    Func<Topology, bool>? affectsCluster = null,
    string? workaround = null,
    bool needsAttacker = false,
    bool needsOlderClients = false
)
{
    private static readonly Lazy<ImmutableArray<KnownIssue>> Table = new(() =>
        [
            .. GeneralIssues.Rows,
            .. AclIssues.Rows,
            .. TlsIssues.Rows,
            .. RpcIssues.Rows,
            .. DnsIssues.Rows,
            .. ServiceIssues.Rows,
            .. CaIssues.Rows,
            .. MeshIssues.Rows,
            .. ConfigEntryIssues.Rows,
            .. GatewayIssues.Rows,
            .. ApiGatewayIssues.Rows,
            .. PeeringIssues.Rows,
        ]
    );

    /// <summary>All known bugs, by subject, and in each the oldest first.</summary>
    public static ImmutableArray<KnownIssue> All => Table.Value;

    public FirstReleases Since { get; } = FirstReleases.Parse(since);

    public FirstReleases? FixedIn { get; } = fixedIn is null ? null : FirstReleases.Parse(fixedIn);

    public string Condition { get; } = condition;

    /// <summary>What else the cluster needs to be affected.</summary>
    public Func<Topology, bool> AffectsCluster { get; } = affectsCluster ?? (_ => true);

    public string Consequence { get; } = consequence;

    public string Source { get; } = source;

    /// <summary>What to do without another release, as a sentence; null if nothing helps.</summary>
    public string? Workaround { get; } = workaround;

    /// <summary>Whether the bug does harm only if someone exploits it. A crash needs no attacker.</summary>
    public bool NeedsAttacker { get; } = needsAttacker;

    /// <summary>Whether the bug needs older clients, which every upgrade has while it upgrades the servers.</summary>
    public bool NeedsOlderClients { get; } = needsOlderClients;

    /// <summary>The part of a deployment that sets it off. Null if it needs none, or if no plan can tell.</summary>
    public IssueTrigger? Trigger { get; init; }

    /// <summary>Whether a rule of its own reports it for managed hosts.</summary>
    public bool HasOwnRule { get; init; }

    /// <summary>Whether the rules for all known bugs must leave it out, so that it isn't reported twice.</summary>
    public bool IsLeftToOwnRule(Agent agent) => HasOwnRule && agent.IsManaged;

    public bool IsIn(ConsulVersion version) => Since.Include(version) && FixedIn?.Include(version) is not true;

    public bool Affects(Agent agent, Datacenter datacenter, Topology topology) =>
        AffectsAgent(agent, datacenter) && AffectsCluster(topology);

    /// <summary>
    /// Whether the bug affects an agent. It doesn't include <see cref="AffectsCluster"/>, which is the same for all.
    /// </summary>
    public bool AffectsAgent(Agent agent, Datacenter datacenter) => affectsAgent(agent, datacenter);

    /// <summary>
    /// All known bugs of a release. Those that need no attacker come first, and among them those that a patch of the
    /// same line fixes.
    /// </summary>
    public static ImmutableArray<KnownIssue> In(ConsulVersion version) =>
        [
            .. All.Where(i => i.IsIn(version))
                .OrderBy(i => i.NeedsAttacker)
                .ThenBy(i => i.IsFixedByPatchOf(version) ? 0 : 1),
        ];

    private bool IsFixedByPatchOf(ConsulVersion version) => FixedIn?.FirstAfter(version).IsSameLine(version) is true;

    /// <summary>The nearest release that fixes this bug, or a later patch of it that avoids a new one.</summary>
    public string Fix(Agent agent, Datacenter datacenter, Topology topology)
    {
        if (FixedIn is null)
            return $"No release is known to fix it. Workaround: {Workaround}";
        var to = FixedIn.FirstAfter(agent.Version).InEdition(agent.Version.Edition);
        while (FindFixOfNewBug() is { } next)
            to = next.InEdition(agent.Version.Edition);
        var upgrade = DescribeUpgrade(agent.Version, to);
        return Workaround is null ? upgrade : $"{upgrade} Workaround: {Workaround}";

        // The patch that fixes a bug which the agent would get with the upgrade. A later line may be out of reach.
        ConsulVersion? FindFixOfNewBug()
        {
            var upgraded = agent with { Install = agent.Install with { Version = to } };
            foreach (var issue in In(to).Where(issue => !issue.IsIn(agent.Version)))
                if (issue.IsFixedByPatchOf(to) && issue.Affects(upgraded, datacenter, topology))
                    return issue.FixedIn!.FirstAfter(to);
            return null;
        }
    }

    private string DescribeUpgrade(ConsulVersion from, ConsulVersion to)
    {
        // Vendors backport security fixes without changing the version.
        if (NeedsAttacker)
            return $"It is fixed upstream in Consul {to}. Upgrade, unless your vendor has backported the fix.";
        if (to.IsSameLine(from))
            return $"Use Consul {to} or a later patch.";
        return $"Use Consul {to}, which doesn't have this bug.";
    }
}

public enum IssueTrigger
{
    /// <summary>A reload, which then makes the checks of the agent's services critical.</summary>
    ReloadOfChecks,
    Reload,
    Restart,
    ServiceRemoval,

    /// <summary>A change of the existing <c>proxy-defaults</c> entry.</summary>
    ProxyDefaultsChange,
}
