using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "agent configuration, enable_token_persistence" (since 1.4.3): without it, an agent keeps
/// tokens that were set over the API only in memory.
/// </summary>
internal sealed class TokensLostAtRestart : DatacenterRisk
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["agent.acl.enable_token_persistence"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        if (!datacenter.KeptServers.Any(s => s.Old is { } old && old.Acl.DeniesByDefault))
            return;
        var restarting = datacenter.Agents.Where(agent => agent.Restarts && agent.Agent.Datacenter == datacenter.Name);
        var agents = restarting.FindKept((old, next) => HasTokensOnlyInMemory(old) && !next.Acl.HasToken);
        if (agents is not [var first, ..])
            return;
        report(
            Severity.Warning,
            first.Agent.Span,
            $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will restart, and lose the ACL tokens "
                + $"that were set over the API. The configuration files contain no token, so servers will then "
                + $"deny the agents' requests.",
            $"Add the token to the inventory, such as `{first.Agent.Acl.KeyOf("agent")}: "
                + "{ secret: agent_token }`. Or run `consul acl set-agent-token` again after each restart.",
            agents.Select(a => a.Name)
        );

        static bool HasTokensOnlyInMemory(Agent agent) =>
            agent.Acl is { IsOn: true, HasToken: false, PersistsTokens: false };
    }
}
