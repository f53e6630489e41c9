namespace ConsulGen.Plan;

/// <summary>
/// Raft's list of peers has addresses. A minority that moves is added again (Raft protocol 3 and autopilot). A majority
/// that moves finds no leader: github.com/hashicorp/consul issues 1580, 457, 2066 and 2368.
/// </summary>
internal sealed class ServerAddressChanged()
    : RiskRule("server-address-changed", Severity.Error, "Servers of a running datacenter change their addresses")
{
    public override bool StepsAvoidIt => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var servers = datacenter
                .KeptServers.Where(s =>
                    s is { Old: { } old, New: { } next } && old.AdvertisedAddress != next.AdvertisedAddress
                )
                .ToList();
            if (servers is not [var first, ..])
                continue;
            var voters = datacenter.VotersOf(servers).Count;
            var level = datacenter.StopsWithout(servers) ? Severity.Error : Severity.Warning;
            var isAlone = voters == 1 && Voters.QuorumOf(datacenter.Old).Voters == 1;
            // Read replicas don't count for the quorum.
            var (count, some) =
                level == Severity.Error || isAlone
                    ? (voters, AgentCount.Voters(voters, datacenter))
                    : (servers.Count, AgentCount.Servers(servers.Count, datacenter));
            var many = $"{some} will change {(count == 1 ? "its address" : "their addresses")}";
            report(
                level,
                first.Agent.AddressSpan.Exists ? first.Agent.AddressSpan : first.Agent.Span,
                level == Severity.Error
                        ? string.Create(
                            CultureInfo.InvariantCulture,
                            $"{many}, but the cluster tolerates the loss of only {datacenter.Tolerance} at a time. If "
                                + $"they change together, they can't find each other or elect a leader."
                        )
                    : isAlone ? $"{many}. {datacenter.Name} is unavailable during the move."
                    : $"{many}. Raft identifies servers by address, so each one must leave and join again.",
                level == Severity.Error
                        ? "Move one server per change, or add new servers and then remove the old ones. `consulgen "
                            + "transition address old.yml new.yml` writes an inventory for each change."
                    : isAlone
                        ? "Follow the steps of this plan. Don't run `consul leave` on the only server, because no "
                            + "other server can add it again."
                    : "One server at a time: run `consul leave`, move the server, start it, and wait until it is "
                        + $"{AgentCount.DescribeTargetState(servers)}.",
                servers.Select(s => s.Name)
            );
        }
    }
}
