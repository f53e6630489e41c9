namespace ConsulGen.Plan;

/// <summary>See <see cref="PersistedTokenSteps"/>.</summary>
internal sealed class PersistedTokensOverrideFiles()
    : RiskRule(
        "persisted-tokens-override-files",
        Severity.Warning,
        "Agents can ignore new tokens in their files, because they saved older ones"
    )
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter.Agents.Where(a => !PersistedTokenSteps.SlotsOf(a).IsEmpty).ToList();
            if (agents is not [var first, ..])
                continue;
            var keys = agents
                .SelectMany(a => PersistedTokenSteps.SlotsOf(a))
                .Distinct(StringComparer.Ordinal)
                .Select(s => "acl.tokens." + s)
                .ToList();
            report(
                Severity.Warning,
                first.SpanOf([.. keys]),
                $"{AgentCount.Describe(agents, "agents")} in {datacenter.Name} may keep an old token instead of the "
                    + $"new {string.Join(", ", keys.Select(k => $"`{k}`"))}. A token that was set over the API is "
                    + $"saved in `data_dir`, and overrides the configuration files.",
                "Follow the steps of this plan. They clear the saved token with `consul acl set-agent-token`. Until "
                    + "then, don't delete the old token from the cluster, because agents may still use it.",
                agents.Select(a => a.Name)
            );
        }
    }
}
