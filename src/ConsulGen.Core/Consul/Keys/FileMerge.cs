namespace ConsulGen.Core.Consul;

/// <summary>How Consul merges a block that several of an agent's files have (agent/config/merge.go).</summary>
public static class FileMerge
{
    /// <summary>A later file replaces Go's pointers, and each <c>service</c> or <c>check</c> is a new one.</summary>
    private static readonly ImmutableArray<string> Whole = ["check", "cloud", "dns_config.soa", "locality", "service"];

    /// <summary>Whether the block gets the keys of all files.</summary>
    /// <param name="prefix">As for <see cref="AgentKeys"/>.</param>
    public static bool MergesKeys(string prefix, string name) => !Whole.Contains(prefix + name);

    /// <summary>
    /// The prefix of the block's keys. Null for a map with free keys, in which a later entry replaces an earlier one as
    /// a whole.
    /// </summary>
    public static string? FindInnerPrefix(string prefix, string name) =>
        AgentKeys.Instance.Find(prefix, name) is { } key && !key.Type.StartsWith("map<", StringComparison.Ordinal)
            ? key.ChildPrefix
            : null;
}
