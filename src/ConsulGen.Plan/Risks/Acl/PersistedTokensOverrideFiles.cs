using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// With <c>acl.enable_token_persistence</c>, a token that was set over the API overrides the one in the files. Setting
/// an empty token and reloading the files removes it (agent/token/persistence.go; tried with 1.6.5 and 1.18.2). On
/// managed hosts, <c>install.sh</c> deletes such a token.
/// </summary>
internal sealed class PersistedTokensOverrideFiles : RiskRule
{
    public override Timing? ManualTask => Timing.After;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter.Agents.Where(a => ListChangedTokens(a).Any()).ToList();
            if (agents is not [var first, ..])
                continue;
            var slots = agents.SelectMany(ListChangedTokens).Distinct().ToList();
            var keys = slots.ConvertAll(slot => "acl.tokens." + slot);
            report(
                Severity.Warning,
                first.SpanOf([.. keys]),
                $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} may keep an old token instead of the "
                    + $"new {string.Join(", ", keys.Select(k => $"`{k}`"))}. A token that was set over the API is "
                    + $"saved in `data_dir`, and overrides the configuration files.",
                $"If you ever set it that way, run `consul acl set-agent-token {slots[0]} ''` and `consul reload` on "
                    + "each agent. Until then, don't delete the old token.",
                agents.Select(a => a.Name),
                datacenter: datacenter.Name
            );
        }
    }

    private static IEnumerable<string> ListChangedTokens(AgentChange agent) =>
        agent is { Update: not HostUpdate.Replace, New.IsManaged: false } && Persists(agent.Old) && Persists(agent.New)
            ? AclSettings.TokensToCreate.Where(s => agent.Key("acl.tokens." + s) is { Old: not null, New: not null })
            : [];

    private static bool Persists(Agent? agent) => agent is { Acl: { IsOn: true, PersistsTokens: true } };
}
