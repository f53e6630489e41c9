using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// An error although the deployment can apply it, because nobody notices the lower tolerance until a server fails.
/// </summary>
/// <remarks>Consul's documentation "Consensus protocol, deployment table".</remarks>
internal sealed class FailureToleranceLowered : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.server", "pool.size", "servers", "zone"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var old = Voters.QuorumOf(datacenter.Old);
        var next = Voters.QuorumOf(datacenter.New);
        if (old.Voters == 0 || datacenter.New is not { Agents.IsEmpty: false })
            return;
        if (next.Voters == 0)
            ReportNoServers(datacenter, report);
        else if (next.Tolerance < old.Tolerance)
            ReportCount(datacenter, old, next, report);
        else if (next.Voters <= old.Voters)
            ReportSharedLocation(datacenter, report);
    }

    /// <summary>Reports clients without servers. A datacenter that is removed completely needs none.</summary>
    private static void ReportNoServers(DatacenterChange datacenter, Report report) =>
        report(
            Severity.Error,
            datacenter.ServersSpan,
            $"{datacenter.Name} will have no servers, but keeps "
                + $"{Topology.DescribeCount(datacenter.New?.Clients ?? [], "client")}.",
            "Keep the servers. If something else manages them, set `managed: false`.",
            datacenter.RemovedServers.Select(a => a.Name)
        );

    private static void ReportCount(DatacenterChange datacenter, Quorum old, Quorum next, Report report)
    {
        var gone = datacenter
            .Agents.Where(a => MayVote(datacenter.OldServer(a)) && !MayVote(datacenter.NewServer(a)))
            .Select(a => a.Name)
            .ToList();
        report(
            Severity.Error,
            datacenter.ServersSpan,
            $"{datacenter.Name} will have {Quantity.Format(next.Voters, datacenter.Noun)} instead of {old.Voters}. "
                + $"The number of server failures that it survives drops from {old.Tolerance} to {next.Tolerance}.",
            $"Keep at least {(2 * old.Tolerance) + 1} {datacenter.Noun}s.",
            gone.Count > 0 ? gone : [datacenter.Name]
        );
    }

    private static bool MayVote(Agent? server) => server is not null && Voters.MayVote(server);

    /// <summary>Reports a zone or a machine that can now stop the datacenter alone, if none could before.</summary>
    private static void ReportSharedLocation(DatacenterChange datacenter, Report report)
    {
        var before = Voters.Select(datacenter.Old?.Servers ?? []);
        var after = Voters.Select(datacenter.New?.Servers ?? []);
        // If only the zone in the inventory is corrected, no machine moves.
        var zones = new Dictionary<Agent, string?>(ReferenceEqualityComparer.Instance);
        foreach (var server in datacenter.KeptServers)
            if (server is { Old: { } old, New: { } next })
                zones[old] = old.MachineId == next.MachineId ? next.Zone : old.Zone;
        var zone = FindSinglePointOfFailure(after, a => a.Zone);
        if (zone is not null && IsSpread(before, a => zones.GetValueOrDefault(a, a.Zone)))
            Report("zone", zone);
        else if (FindSinglePointOfFailure(after, MachineOf) is { } machine && IsSpread(before, MachineOf))
            Report("machine", machine);

        void Report(string kind, IGrouping<string, Agent> group) =>
            report(
                Severity.Error,
                datacenter.ServersSpan,
                $"{datacenter.Name} will be unavailable if {kind} {group.Key} fails, because {group.Count()} of "
                    + $"its {Quantity.Format(after.Length, datacenter.Noun)} will run there.",
                $"Spread the {datacenter.Noun}s over more {kind}s.",
                group.Select(a => a.Name)
            );
    }

    private static bool IsSpread(ImmutableArray<Agent> voters, Func<Agent, string?> place) =>
        voters.Length > 0
        && voters.All(v => place(v) is { Length: > 0 })
        && FindSinglePointOfFailure(voters, place) is null;

    /// <summary>The place whose failure costs the quorum. Null if there is none, or if a voter has no place.</summary>
    private static IGrouping<string, Agent>? FindSinglePointOfFailure(
        ImmutableArray<Agent> voters,
        Func<Agent, string?> place
    ) =>
        voters.All(v => place(v) is { Length: > 0 })
            ? voters.GroupBy(v => place(v) ?? "").FirstOrDefault(g => g.Count() > new Quorum(voters.Length).Tolerance)
            : null;

    private static string MachineOf(Agent agent) => agent.MachineId.ToString();
}
