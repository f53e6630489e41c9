using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class LanJoins
{
    /// <summary>Whether the inventory gives the agent <c>retry_join: []</c>, and no other join list.</summary>
    public static bool HasOnlyEmptyList(Agent agent) =>
        agent.RetryJoin is { Span.Exists: true, Items.IsEmpty: true } && !HasJoinList(agent);

    /// <summary>
    /// Whether the agent knows which servers to join in its datacenter. With <c>auto_config</c>, a client joins the
    /// servers of that block.
    /// </summary>
    public static bool HasJoinList(Agent agent) =>
        agent.RetryJoin is { Items.IsEmpty: false }
        || agent.Config["start_join"] is ListValue { Items.IsEmpty: false }
        || agent.Config.Map("auto_config")["server_addresses"] is ListValue { Items.IsEmpty: false };
}
