using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ReservedCertificateName : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        CheckAddedNames(topology, OncePerPosition(report));
        // Listing all certificates would take a third of the time of a large lint. So a quick search for a reserved
        // name comes first.
        if (!HasReservedName(topology))
            return;
        foreach (var certificate in topology.RequiredSecrets.Clusters.SelectMany(c => c.Certificates))
        {
            if (certificate.Agent is not { } agent)
                continue;
            var added = CertificateNames.ListAdded(agent).Select(item => CertificateNames.Format(item.Text));
            if (certificate.Names.Except(added).FirstOrDefault(n => CertificateNames.IsReserved(n!, agent)) is { } name)
                report(
                    agent.SpanOf(agent.Config["node_name"]),
                    $"{agent.Name} could act as a server, because its certificate would have the name "
                        + $"`{name["DNS:".Length..].Truncate()}`.",
                    "Use another name for the node, its address or its load balancer.",
                    condition: "host"
                );
        }
    }

    private static void CheckAddedNames(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(agent => !agent.HasExternalCertificates))
            foreach (var added in CertificateNames.ListAdded(agent))
                if (CertificateNames.Format(added.Text) is { } name && CertificateNames.IsReserved(name, agent))
                    report(
                        added.Span,
                        $"With `{added.Text.Truncate()}` in its certificate, {agent.Name} could act as a server.",
                        "Remove it. Each server's certificate already has the name of its datacenter's servers.",
                        condition: "added"
                    );
    }

    private static bool HasReservedName(Topology topology)
    {
        List<LoadBalancer> balancers = [.. topology.LoadBalancers];
        foreach (var agent in topology.Agents.Where(a => !a.Tls.IsEmpty))
            if (CertificateNames.ForAgent(agent, balancers).Any(name => CertificateNames.IsReserved(name, agent)))
                return true;
        return false;
    }
}
