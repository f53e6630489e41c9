namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Manage Consul, autopilot": a new server can vote after the stabilization time (10 s).
/// </summary>
internal sealed class ServersChanged()
    : RiskRule("servers-changed", Severity.Warning, "The change adds or removes servers in a running datacenter")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            // A datacenter that is created or removed completely has no quorum to keep.
            if (datacenter is not { Old.Servers.IsEmpty: false, New.Servers.IsEmpty: false })
                continue;
            var added = datacenter.AddedServers.ToList();
            var removed = datacenter.RemovedServers.ToList();
            if (added.Count + removed.Count > 0)
                report(
                    Severity.Warning,
                    datacenter.ServersSpan,
                    Message(datacenter, added, removed),
                    Help(added, removed),
                    added.Concat(removed).Select(a => a.Name)
                );
        }
    }

    private static string Message(DatacenterChange datacenter, List<AgentChange> added, List<AgentChange> removed)
    {
        var (old, next) = (Voters.QuorumOf(datacenter.Old).Size, Voters.QuorumOf(datacenter.New).Size);
        if (added.Count > 0 && removed.Count > 0)
            return $"{AgentCount.Describe(added, "new servers")} {(added.Count == 1 ? "replaces" : "replace")} "
                + $"{AgentCount.Describe(removed, "servers")} in {datacenter.Name}."
                + (
                    old == next
                        ? ""
                        : string.Create(CultureInfo.InvariantCulture, $" The quorum changes from {old} to {next}.")
                )
                + " If you remove a server first, the datacenter may tolerate fewer failures.";
        return (
                removed.Count == 0
                    ? $"Adding {AgentCount.Describe(added, "servers")} to {datacenter.Name} "
                    : $"Removing {AgentCount.Describe(removed, "servers")} from {datacenter.Name} "
            )
            + string.Create(
                CultureInfo.InvariantCulture,
                $"{(old == next ? $"leaves the quorum at {next}" : $"changes the quorum from {old} to {next}")}."
            );
    }

    private static string Help(List<AgentChange> added, List<AgentChange> removed) =>
        (added, removed) switch
        {
            ([var next], [var old]) => $"Add {next.Name} first. Remove {old.Name} when {next.Name} is "
                + $"{AgentCount.DescribeTargetState(added)}.",
            ([_], []) => $"Wait until it is {AgentCount.DescribeTargetState(added)} before you change another server.",
            (_, []) => $"Add one server at a time. Wait until it is {AgentCount.DescribeTargetState(added)}.",
            ([], _) => "Run `consul leave` on one server at a time. Wait until it is gone from `consul operator raft "
                + "list-peers`.",
            _ => $"Add one server at a time, and wait until it is {AgentCount.DescribeTargetState(added)}. Then remove "
                + "an old one.",
        };
}
