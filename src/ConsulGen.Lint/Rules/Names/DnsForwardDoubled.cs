namespace ConsulGen.Lint;

/// <remarks>
/// With two servers for one domain, resolvers ask either, or ignore one: resolved.conf(5), dnsmasq(8), unbound.conf(5).
/// </remarks>
internal sealed class DnsForwardDoubled()
    : LintRule("dns-forward-doubled", Severity.Warning, "A resolver forwards the same names to two datacenters")
{
    public override void Check(Topology topology, Report report)
    {
        var pairs = topology
            .SharedMachines.SelectMany(m =>
                Pairs(m.Agents.Where(a => a.DnsForward is not null && DnsService.FromAgent(a) is not null))
            )
            // One finding for all machines with the same mistake.
            .DistinctBy(p => (p.First.Datacenter, p.Second.Datacenter));
        foreach (var (first, second, domain) in pairs)
            report(
                second.DnsForward?.Span ?? second.Span,
                $"One machine forwards `*.{domain}` queries to two agents, {first.Name} in {first.Datacenter} and "
                    + $"{second.Name} in {second.Datacenter}. A lookup can get its answer from either datacenter.",
                $"Set `dns_forward: null` for {second.Datacenter} to stop forwarding to its agent. If the datacenters "
                    + $"are federated, you can still look up `web.service.{second.Datacenter}.{domain}`."
            );
    }

    private static IEnumerable<(Agent First, Agent Second, string Domain)> Pairs(IEnumerable<Agent> machine)
    {
        var known = new Dictionary<string, Agent>(StringComparer.Ordinal);
        foreach (var agent in machine)
            foreach (var domain in DnsService.DomainsOf(agent))
                if (!known.TryAdd(domain, agent) && known[domain].Datacenter != agent.Datacenter)
                    yield return (known[domain], agent, domain);
    }
}
