using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Leaves out settings that are Consul's default in all known versions. Installers write dozens.</summary>
internal static class DefaultValues
{
    private static readonly ImmutableHashSet<string> KeysToKeep =
    [
        .. DerivedValues.Keys,
        // The defaults of these keys depend on the version.
        .. DefaultChanges.All.Select(change => change.Key),
        "http_config.read_timeout",
        "rpc.enable_streaming",
        // Even empty, these turn on another setting.
        "acl_datacenter",
        "acl_replication_token",
        // The inventory should show if the cluster allows everything by default.
        "acl.default_policy",
        "acl_default_policy",
    ];

    /// <returns>The agent's configuration without its defaults.</returns>
    public static MapValue Remove(Agent agent) => Remove(agent.Config, "", agent);

    /// <summary>
    /// Whether a value is the default. The default ports of servers count on clients too, where installers set them.
    /// </summary>
    public static bool IsDefault(string path, Value value, Agent agent) =>
        EffectiveDefault.IsDefault(path, value, agent)
        || (path is "ports.server" or "ports.serf_wan" && $"{value}" == AgentKeys.Instance.Find(path)!.Default);

    private static MapValue Remove(MapValue map, string prefix, Agent agent)
    {
        var entries = new List<Entry>();
        var hasOldReplicationToken = agent.Config["acl_replication_token"] is not null;
        foreach (var entry in map.Entries)
        {
            var path = prefix + entry.Key;
            // `verify_*: false` stays, because the inventory's block `tls` would otherwise turn verification on.
            // `enable_local_script_checks` stays, so that local scripts keep working if remote ones are turned off.
            var isKept =
                KeysToKeep.Contains(path)
                || entry.Key.StartsWith("verify_", StringComparison.Ordinal)
                || (path.EndsWith("_replication", StringComparison.Ordinal) && hasOldReplicationToken)
                || (path == "enable_local_script_checks" && map.Flag(path) is true);
            var value = entry.Value is MapValue block && !isKept ? Remove(block, path + ".", agent) : entry.Value;
            if (isKept || !IsDefault(path, value, agent))
                entries.Add(entry with { Value = value });
        }

        return MapValue.Sorted(entries, map.Origin);
    }
}
