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
            let port = FindUnprotectedPort(agent, datacenter)
            where port is not null && IsOpenToAnyone(agent, port, datacenter)
            group agent by Listening.SpanOf(agent, port).SpanOr(agent);
        foreach (var agents in open)
            report(
                agents.Key,
                $"Anyone who can reach {HostList.Summarize([.. agents])} can read and change everything. The API "
                    + $"listens on the network, and ACLs don't deny requests without a token.",
                "Set `acl: true` and `tls: { https: true }`. Or add a `firewall`, or listen only on 127.0.0.1."
            );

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

    /// <summary>A port of the API at which other machines need neither a token nor a certificate, or null.</summary>
    public static string? FindUnprotectedPort(Agent agent, Datacenter datacenter)
    {
        var port = FindPortWithoutCertificateCheck();
        if (port is null || agent.Automatic.RequestsConfiguration || agent.Acl.DeniesByDefault)
            return null;
        // It is enough if the servers deny by default. Before 1.4.0, only servers have the default policy. In later
        // versions, another rule reports agents that disagree with their servers.
        return agent.Acl.IsOn && datacenter.Servers.Any(s => s.Acl.DeniesByDefault) ? null : port;

        string? FindPortWithoutCertificateCheck()
        {
            if (IsOnNetwork("http"))
                return "http";
            return IsOnNetwork("https") && agent.Tls.VerifyIncoming(TlsSettings.Https) is null ? "https" : null;
        }

        // An unknown address counts as on the network, because a template usually selects a network interface.
        bool IsOnNetwork(string name) =>
            agent.Ports[name].IsOpen && (Listening.IsOpen(agent, name) || !Listening.IsKnown(agent, name));
    }
}
