using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Whether an agent does the same with two values of a key.</summary>
internal static class SettingComparison
{
    /// <summary>Keys that every agent has. If they aren't in its files, they come from flags or the machine.</summary>
    private static readonly ImmutableHashSet<string> Always = ["data_dir", "datacenter", "node_name"];

    /// <param name="path">The key in Consul's table.</param>
    /// <param name="before">The value in the files. Null if it isn't set.</param>
    /// <param name="agent">The agent in the inventory.</param>
    public static bool IsSame(string path, Value? before, Value? after, Agent agent)
    {
        if (ValueComparison.AreEqual(before, after, static (_, _) => true))
            return true;
        if (path == "retry_join")
            return JoinTheSame(before ?? ListValue.From([]), after ?? ListValue.From([]), agent, "serf_lan");
        if (before is null)
            return Always.Contains(path) || IsDefault(path, after, agent);
        if (after is null)
            return IsDefault(path, before, agent);
        return path switch
        {
            "retry_join_wan" => JoinTheSame(before, after, agent, "serf_wan"),
            _ => NormalizedValue.MeansTheSame(path, before, after),
        };
    }

    private static bool IsDefault(string path, Value? value, Agent agent) =>
        value switch
        {
            null or ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Kind: ScalarKind.String, Text: "" } => true,
            ListValue list => list.Items.IsEmpty,
            // Even an empty block registers a proxy.
            MapValue when path.EndsWith(".sidecar_service", StringComparison.Ordinal) => false,
            MapValue map => map.Entries.All(e => IsDefault($"{path}.{e.Key}", e.Value, agent)),
            ScalarValue or SecretValue or PendingMerge => DefaultValues.IsDefault(path, value, agent),
        };

    /// <summary>Ignores the order and the agent itself, which it doesn't need to join.</summary>
    private static bool JoinTheSame(Value before, Value after, Agent agent, string port) =>
        before is ListValue a && after is ListValue b && Others(a, agent, port).SetEquals(Others(b, agent, port));

    private static HashSet<(string, int?)> Others(ListValue list, Agent agent, string port) =>
        [
            .. list
                .Items.Where(i => !SelfJoin.IsSelf(agent, i))
                .Select(i =>
                    JoinEntry.Parse(i) is { } entry
                        ? (entry.Host, entry.Port ?? agent.Ports[port].Number)
                        : ((i as ScalarValue)?.Text ?? "", (int?)null)
                ),
        ];
}
