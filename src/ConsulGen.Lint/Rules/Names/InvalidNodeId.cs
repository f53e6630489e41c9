using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidNodeId : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        // Consul ignores an empty `node_id`.
        if (agent.Config["node_id"].AsLiteral() is { Kind: ScalarKind.String } id && !NodeId.IsUuid(id.Text))
            report(
                agent.SpanOf(id),
                $"The agent doesn't start, because `{id.Text.Truncate()}` in `node_id` is not a UUID.",
                "Remove `node_id`. Consul then generates one."
            );
    }
}
