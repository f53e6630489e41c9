namespace ConsulGen.Plan;

/// <summary>
/// Raft's list of peers still has the old server at that address: github.com/hashicorp/consul issues 2979 and 733.
/// </summary>
internal sealed class AddressOfRemovedServer()
    : RiskRule("address-of-removed-server", Severity.Warning, "A new host gets the address of a server that is removed")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var gone = datacenter
                .RemovedServers.Select(a => a.New is null ? a.Old : null)
                .OfType<Agent>()
                .Where(a => a.Address.Length > 0)
                .ToLookup(a => a.NetworkAddress);
            foreach (var agent in datacenter.Agents)
            {
                if (agent is not { Old: null, New: { Address.Length: > 0 } next })
                    continue;
                if (gone[next.NetworkAddress].FirstOrDefault(a => TakesPortOf(next, a)) is not { } former)
                    continue;
                report(
                    Severity.Warning,
                    next.AddressSpan.Exists ? next.AddressSpan : next.Span,
                    $"{next.Name} gets the address {next.Address} of {former.Name}, which is removed in the same "
                        + $"change. {former.Name} must leave before {next.Name} starts. Otherwise, Raft and gossip "
                        + $"confuse the two servers.",
                    $"Run `consul leave` on {former.Name}. Start {next.Name} when {former.Name} is gone from `consul "
                        + "operator raft list-peers` and `consul members`.",
                    [next.Name, former.Name]
                );
            }
        }
    }

    /// <summary>For Raft and gossip, two agents of one machine with different ports are two addresses.</summary>
    private static bool TakesPortOf(Agent next, Agent former) =>
        next.Ports.SerfLan == former.Ports.SerfLan
        || (next.IsServer && next.Ports.Server == former.Ports.Server);
}
