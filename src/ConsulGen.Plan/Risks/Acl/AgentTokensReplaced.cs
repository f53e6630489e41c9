using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// An agent without tokens in its files works with those that were set over the API, or else with the anonymous token
/// (agent/token/store.go). A deployment deletes the former when it installs its own.
/// </summary>
internal sealed class AgentTokensReplaced : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.FindKept((old, next) => next.IsManaged && ListNewTokens(old, next).Any());
        if (agents is not [{ New: { } first }, ..])
            return;
        var tokens = agents.SelectMany(a => ListNewTokens(a.Old!, a.New!)).Distinct().ToList();
        List<string> losses = [];
        if (tokens.Except(["default", "dns"]).Any())
            losses.Add("Agents lose all rights except to register their own node and the inventory's services.");
        if (tokens.Contains("dns"))
            losses.Add("DNS answers for all nodes and services, and loses all other rights.");
        if (tokens.Contains("default"))
            losses.Add(
                "Requests without a token can only read nodes and services. They lose all other rights of the "
                    + "anonymous token, or of an earlier default token."
            );
        report(
            Severity.Error,
            agents[0].SpanOf("acl.tokens", "acl") is { Exists: true } place ? place : first.Span,
            $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will get new tokens "
                + $"({string.Join(", ", tokens)}), in place of those that were set over the API, or of the anonymous "
                + $"token. {string.Join(' ', losses)}",
            "Give each program that needs more its own token, and then accept this risk. To keep the agents' tokens, "
                + "set `acl.tokens: null`.",
            agents.Select(a => a.Name)
        );
    }

    /// <summary>
    /// Lists the kinds of tokens that the <c>acl</c> preset newly gives an agent. It skips an agent that already had
    /// tokens from the preset, which only gets more kinds with an upgrade.
    /// </summary>
    private static IEnumerable<string> ListNewTokens(Agent old, Agent next)
    {
        var hadPresetTokens = old.Security.Acl is not null && old.Acl.HasToken;
        if (!old.Acl.DeniesByDefault || hadPresetTokens || next.Security.Acl is null)
            return [];

        return AclSettings.TokensToCreate.Where(t => old.Acl.TokenFor(t) is null && next.Acl.TokenFor(t) is not null);
    }
}
