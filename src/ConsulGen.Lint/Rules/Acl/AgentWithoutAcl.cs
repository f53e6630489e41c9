using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Servers check registrations even if ACLs are off on the agent (all versions).</remarks>
internal sealed class AgentWithoutAcl : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.Any(s => s.Acl.DeniesByDefault))
        {
            CheckAllowing(datacenter, report);
            return;
        }

        var agents = datacenter.Servers.Concat(datacenter.Clients);
        var withoutAcls = agents.Where(a => LacksAcls(a) && !a.Acl.HasToken).ToList();
        if (withoutAcls is not [var first, ..])
            return;
        var policy = first.Version.Has(Feature.AclStanza) ? ", `acl.default_policy: deny`" : "";
        report.ForHosts(
            withoutAcls,
            agent => agent.Span,
            hosts => $"Servers in {datacenter.Name} reject registrations from {hosts}, because ACLs "
                + $"are not configured on {(hosts.Count == 1 ? "this host" : "these hosts")}.",
            $"Set `{EnablingSetting(first, datacenter)}`{policy} and "
                + $"`{first.Acl.KeyOf("agent")}: {{ secret: agent_token }}` in the datacenter's `agent` section. "
                + $"Define `agent_token` in `secrets`.",
            fileHelp: "Give these agents the servers' `acl.enabled` and `acl.default_policy`. If that denies, give "
                + "each a token.",
            condition: "servers-deny"
        );
    }

    private static bool LacksAcls(Agent agent) =>
        !agent.Acl.IsOn
        && !agent.Automatic.RequestsConfiguration
        && InventoryScope.Shows(agent, agent.Config["acl"] is not null);

    private static string EnablingSetting(Agent agent, Datacenter datacenter) =>
        agent.Version.Has(Feature.AclStanza)
            ? "acl.enabled: true"
            : "acl_datacenter: " + datacenter.Servers.First(s => s.Acl.IsOn).Acl.Primary;

    /// <remarks>Each agent's own setting decides: agent/acl_endpoint.go and agent/acl.go, all versions.</remarks>
    private static void CheckAllowing(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.Any(s => s.Acl.IsOn))
            return;
        var withoutAcls = datacenter.Clients.Where(LacksAcls).ToList();
        if (withoutAcls is not [var first, ..])
            return;
        report.ForHosts(
            withoutAcls,
            agent => agent.Span,
            hosts => $"ACLs are on for the servers in {datacenter.Name}, but off for {hosts}. "
                + $"On {(hosts.Count == 1 ? "this client" : "these clients")}, "
                + $"`consul acl` and the web UI answer "
                + $"\"ACL support disabled\".",
            $"Set `{EnablingSetting(first, datacenter)}` in the datacenter's `agent` section. This turns on ACLs for "
                + $"its clients too.",
            fileHelp: "Give these agents the servers' `acl.enabled` and `acl.default_policy`. If that denies, give "
                + "each a token.",
            condition: "servers-allow"
        );
    }
}
