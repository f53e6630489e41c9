using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 20711.</remarks>
internal sealed class RecoveryTokenShared : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Acl.IsOn))
        {
            if (agent.Acl.RecoveryToken is not { } recovery)
                continue;
            if (FindPurposeOfEqualToken(agent, recovery) is not { } purpose)
                continue;
            report(
                agent.SpanOf(recovery),
                $"The {purpose} token and the recovery token have the same value. Servers reject requests with "
                    + $"this value, because a recovery token works only for the agent's own API.",
                "Give the recovery token its own secret, with a new value from `uuidgen`."
            );
        }
    }

    private static string? FindPurposeOfEqualToken(Agent agent, Value recovery) =>
        AclSettings.TokensToCreate.FirstOrDefault(purpose =>
            agent.Acl.TokenFor(purpose) is { } token && TokensToCreate.IsSame(token, recovery)
        );
}
