using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Partitions and namespaces of Consul Enterprise. A request that names none gets only what is in <c>default</c>.
/// </summary>
public static class Tenancy
{
    /// <summary>
    /// The keys that put an agent, a service or a configuration entry into a partition or namespace other than
    /// <c>default</c>.
    /// </summary>
    public static IEnumerable<Entry> Find(MapValue definition) => definition.Entries.Where(LeavesDefault);

    private static bool LeavesDefault(Entry entry)
    {
        var isTenancyKey = entry.Key.Equals("namespace", StringComparison.OrdinalIgnoreCase)
            || entry.Key.Equals("partition", StringComparison.OrdinalIgnoreCase);
        return isTenancyKey && entry.Value is ScalarValue { Kind: not ScalarKind.Null } name && IsNonDefault(name.Text);
    }

    public static bool IsDefault(MapValue definition) => !Find(definition).Any();

    /// <summary>Options for a command, such as <c>-namespace=shop</c>.</summary>
    public static IEnumerable<string> Options(MapValue definition) =>
        Find(definition).Select(e => $"-{e.Key.ToLowerInvariant()}={e.Value}");

    /// <summary>
    /// The agent's admin partition, or null for <c>default</c>, which all servers and all agents of the community
    /// edition use.
    /// </summary>
    public static string? PartitionOf(Agent agent)
    {
        if (agent.IsServer || !agent.Version.IsEnterprise)
            return null;
        return agent.Config.Text("partition") is { } name && IsNonDefault(name) ? name : null;
    }

    private static bool IsNonDefault(string name) =>
        name.Length > 0 && !name.Equals("default", StringComparison.OrdinalIgnoreCase);
}
