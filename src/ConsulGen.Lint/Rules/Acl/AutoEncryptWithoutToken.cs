using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Servers require <c>node:write</c>: agent/consul/connect_ca_endpoint.go in 1.5.2 to 1.11, leader_connect_ca.go in
/// later releases. The client's API, which could accept a token, starts only when the client has its certificate:
/// agent/agent.go, Start.
/// </remarks>
internal sealed class AutoEncryptWithoutToken : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.Any(s => s.Acl.DeniesByDefault))
            return;
        var withoutToken = datacenter.Clients.Where(c => c.Automatic.RequestsCertificate && !c.Acl.HasToken).ToList();
        if (withoutToken is not [var client, ..])
            return;
        report.ForHosts(
            withoutToken,
            agent => agent.SpanOf(agent.Config.Map("auto_encrypt")["tls"]!),
            hosts => $"No ACL token is set for {hosts}, so servers in {datacenter.Name} don't issue "
                + $"`auto_encrypt` certificates. A new client hangs at its first start.",
            client.Acl.IsOn
                ? "Set `agent.acl.tokens.agent: { secret: agent_token }`, and define `agent_token` in `secrets`. Or "
                    + "let ConsulGen create a token for each agent: remove `acl.tokens: null`."
                : "Set `agent.acl.enabled: true` and `agent.acl.tokens.agent: { secret: agent_token }`. Define "
                    + "`agent_token` in `secrets`.",
            fileHelp: "Set `acl.tokens.agent` to a token with `node:write` for this node."
        );
    }
}
