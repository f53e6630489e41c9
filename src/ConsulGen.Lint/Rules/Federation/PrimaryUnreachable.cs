using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PrimaryUnreachable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // federation-conflict reports separate clusters with a primary datacenter.
        if (topology.AreSeparate)
            return;
        var reportOnce = OncePerPosition(report);
        foreach (var datacenter in topology.Datacenters)
            foreach (var agent in datacenter.Agents.Where(a => !a.Acl.IsInPrimary))
            {
                var primary = topology.Datacenters.FirstOrDefault(d => IsPrimaryOf(agent, d));
                if (primary is null)
                    continue;
                var off = HasNoWanPort(datacenter) ? datacenter : primary;
                if (HasNoWanPort(off))
                    reportOnce(
                        agent.SpanOf(agent.Acl.PrimaryValue),
                        $"{datacenter.Name} can't reach its primary datacenter {primary.Name}, because "
                            + $"`ports.serf_wan` is disabled in {off.Name}. Its agents get no certificates and no ACL "
                            + $"tokens.",
                        $"Set `ports.serf_wan` to a port such as 8302 on the servers in {off.Name}. If "
                            + $"{datacenter.Name} should be independent, remove its `primary_datacenter`."
                    );
            }
    }

    private static bool IsPrimaryOf(Agent agent, Datacenter datacenter) =>
        PrimaryDatacenter.IsPrimary(datacenter.Name, agent.Acl.Primary);

    private static bool HasNoWanPort(Datacenter datacenter) =>
        !datacenter.Servers.IsEmpty && datacenter.Servers.All(s => s.Ports.SerfWan.IsOff);
}
