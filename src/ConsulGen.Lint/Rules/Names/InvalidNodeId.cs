namespace ConsulGen.Lint;

internal sealed class InvalidNodeId() : LintRule("invalid-node-id", Severity.Error, "A node ID is not a UUID")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
            // Consul ignores an empty one.
            if (
                agent.Config["node_id"]
                    is ScalarValue { Kind: ScalarKind.String, Text.Length: > 0, HasPlaceholders: false } id
                && !NodeId.IsUuid(id.Text)
            )
                report(
                    agent.SpanOf(id),
                    $"The agent doesn't start, because `{TruncatedText.Truncate(id.Text)}` in `node_id` is not a UUID.",
                    "Remove `node_id`. Consul then generates one."
                );
    }
}
