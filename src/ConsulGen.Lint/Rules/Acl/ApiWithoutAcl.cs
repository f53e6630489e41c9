using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ApiWithoutAcl : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var connections = Connections.ForTopology(topology);
        // Agents with `ui` are left out, because the rule ui-without-acl reports them.
        var open =
            from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            where agent.Security.Ui is null
            let access = AnonymousAccess.FromAgent(agent, datacenter)
            let port = access.IsOpen ? FindPortWithoutCertificateCheck(agent) : null
            where port is not null && IsOpenToAnyone(agent, port, datacenter)
            group agent by (Span: Listening.SpanOf(agent, port).SpanOr(agent), Access: access);
        foreach (var agents in open)
        {
            var (span, access) = agents.Key;
            var help = access.SuggestMissingSettings(agents.First()) ?? "Set `acl: true` and `tls: { https: true }`.";
            report(
                span,
                $"Anyone who can reach {HostList.Summarize([.. agents])} can {access.Describe()}. The API listens on "
                    + $"the network, and {access.DescribeCause()}.",
                $"{help} Or add a `firewall`, or listen only on 127.0.0.1."
            );
        }

        bool IsOpenToAnyone(Agent agent, string port, Datacenter datacenter)
        {
            if (agent.Firewall is null)
                return true;
            var balancers = datacenter.LoadBalancers.Where(balancer => balancer.Listeners.Any(LeadsToAgent));
            var openings = balancers.Append<Host>(agent).SelectMany(connections.OpenPortsOf);
            return openings.Any(opening => opening.Name == port && opening.From.Any(callers => callers.IsAnyone));

            bool LeadsToAgent(Listener listener) => listener.Name.Name == port && listener.Role == agent.Role;
        }
    }

    /// <summary>A port of the API that other machines can use without a certificate, or null.</summary>
    public static string? FindPortWithoutCertificateCheck(Agent agent)
    {
        if (IsOnNetwork("http"))
            return "http";
        return IsOnNetwork("https") && agent.Tls.VerifyIncoming(TlsSettings.Https) is null ? "https" : null;

        // An unknown address counts as on the network, because a template usually selects a network interface.
        bool IsOnNetwork(string name) =>
            agent.Ports[name].IsOpen && (Listening.IsOpen(agent, name) || !Listening.IsKnown(agent, name));
    }
}
