using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The part of a configuration that an agent only applies at a restart. If it is the same in two configurations, a
/// reload is enough.
/// </summary>
public static class RestartSettings
{
    /// <summary>
    /// Returns the keys that require a restart, normalized, under their newest names, and without defaults.
    /// </summary>
    /// <param name="config">The agent's configuration, or a part of it.</param>
    public static MapValue Select(Agent agent, MapValue config)
    {
        var renamed = new List<(AgentKey Key, Value Value)>();
        var part = Select(agent, config, "", renamed);
        foreach (var (key, value) in renamed)
            part = Merge.Maps(MapValue.Nest(key.Names.AsSpan(), value), part);
        return part;
    }

    /// <param name="renamed">Collects keys that have another name in newer releases, which changes nothing for the
    /// agent.</param>
    private static MapValue Select(Agent agent, MapValue map, string prefix, List<(AgentKey Key, Value Value)> renamed)
    {
        var entries = new List<Entry>();
        foreach (var entry in map.Entries)
        {
            var path = prefix + entry.Key;
            if (NeedsNoRestart(agent, path) || EffectiveDefault.IsDefault(path, entry.Value, agent))
                continue;
            if (IsGuessed(agent, path, entry.Value))
                continue;
            var value = entry.Value is MapValue inner
                ? Select(agent, inner, path + ".", renamed)
                : NormalizedValue.Normalize(path, entry.Value);
            if (value is MapValue { IsEmpty: true })
                continue;
            if (NewestNameOf(path) is { } key)
                renamed.Add((key, value));
            else
                entries.Add(entry with { Value = value });
        }

        return MapValue.Sorted(entries, map.Origin);
    }

    /// <summary>
    /// Whether the value is the address that the agent would detect. <c>import</c> must keep it anyway, because a host
    /// can have several addresses.
    /// </summary>
    private static bool IsGuessed(Agent agent, string path, Value value)
    {
        if (path is not ("advertise_addr" or "advertise_addr_wan") || value is not ScalarValue address)
            return false;
        if (Address.Canonical(address.Text) != agent.Address || !Address.IsAny(agent.BindAddress ?? "0.0.0.0"))
            return false;
        // The default of the WAN address is the advertised one.
        return path == "advertise_addr" || agent.AdvertisedAddress == agent.Address;
    }

    /// <summary>
    /// The key that replaces this one, or null if the key wasn't renamed, or if several keys replace it.
    /// </summary>
    private static AgentKey? NewestNameOf(string path)
    {
        if (AgentKeys.Instance.Find(path) is not { Replacements: [.., var last] } key)
            return null;
        var newest = AgentKeys.Instance.Find(last.Key);
        var isPlainRename = last.Companions.IsEmpty && last.Difference is null && newest?.Type == key.Type;
        return isPlainRename ? newest : null;
    }

    /// <summary>
    /// Whether a reload applies the key with all below it, or the agent doesn't use it. For example, a client uses
    /// <c>ports.server</c> only when it requests its first certificate (agent/auto-config/server_addr.go).
    /// </summary>
    public static bool NeedsNoRestart(Agent agent, string path) =>
        NeedsNoRestart(agent.Version, agent.IsServer, path) && !agent.Tls.NeedsRestartForGrpc(path);

    /// <summary>The same for each agent with this version and role, except for the certificate of gRPC.</summary>
    public static bool NeedsNoRestart(ConsulVersion version, bool isServer, string path)
    {
        if (AgentKeys.Instance.Find(path) is not { IsPartlyReloadable: false } key)
            return false;
        if (key.IsOnlyForStarting || (path == "ports.server" && !isServer))
            return true;
        return version >= key.ReloadableSince || !key.AppliesToRole(isServer);
    }
}
