using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TokenForOtherNode : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var unnamed = topology.Agents.Where(a => a.Pool is null && !DefinitionKeys.IsSet(a.Config, "node_name"));
        foreach (var agent in unnamed.Where(a => a.Acl.IsOn))
            if (agent.Acl.TokenFor("agent") is SecretValue token && !topology.Secrets.ContainsKey(token.Name))
                report(
                    agent.SpanOf(agent.DeclaredConfig["node_name"]),
                    $"Without `node_name`, the agent uses its machine's host name. Its token can register only the "
                        + $"node {agent.Name}.",
                    "Remove this `node_name`. For machines without fixed names, use `pool` in place of `hosts`."
                );
    }
}
