using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// For its node, an agent uses acl.tokens.agent or else the default token: agent/token/store.go. <see
/// cref="AgentWithoutAcl"/> reports agents that have neither ACLs nor a token.
/// </remarks>
internal sealed class AgentTokenMissing : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.Any(s => s.Acl.DeniesByDefault))
            return;
        var withoutToken = datacenter.Servers.Concat(datacenter.Clients).Where(LacksToken).ToList();
        if (withoutToken is not [var first, ..])
            return;
        report.ForHosts(
            withoutToken,
            agent => agent.SpanOf(agent.Config.At("acl", "enabled")),
            hosts => $"No agent token is set for {hosts}. Servers in {datacenter.Name} reject node "
                + $"updates without it, so addresses and health checks are missing in the catalog.",
            $"Create a token with `node:write`. Set `agent.{first.Acl.KeyOf("agent")}: {{ secret: agent_token }}`, and "
                + $"add `agent_token: {{ env: AGENT_TOKEN }}` to `secrets`.",
            fileHelp: $"Create a token with `node:write`, and set it as `{first.Acl.KeyOf("agent")}`."
        );
    }

    private static bool LacksToken(Agent agent) =>
        agent.Acl is { IsOn: true, HasToken: false, PersistsTokens: false } && !agent.Automatic.RequestsConfiguration;
}
