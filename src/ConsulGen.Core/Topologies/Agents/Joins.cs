using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>An entry of <c>retry_join</c>, such as <c>10.0.0.1</c>, <c>[fd00::1]:8301</c> or a name.</summary>
/// <param name="Host">In canonical form.</param>
/// <param name="Port">If it is null, Consul uses the joining agent's own gossip port (all versions).</param>
public readonly record struct JoinEntry(string Host, int? Port)
{
    public bool IsLoopback => Host is "127.0.0.1" or "::1" or "localhost";

    /// <summary>
    /// Parses <c>HOST</c> or <c>HOST:PORT</c> from a join list. Null for a URL, a template, or cloud discovery, which
    /// only the host can resolve.
    /// </summary>
    public static JoinEntry? Parse(Value value)
    {
        if (value.AsLiteral()?.Text is not { } text)
            return null;
        var isTemplate = text.Contains("{{", StringComparison.Ordinal);
        var isCloudDiscovery = text.Contains('=', StringComparison.Ordinal);
        var isUrl = text.Contains("://", StringComparison.Ordinal);
        if (isTemplate || isCloudDiscovery || isUrl)
            return null;
        if (text.StartsWith('[') && text.EndsWith(']'))
            text = text[1..^1];
        var colon = text.LastIndexOf(':');
        if (colon < 0 || Address.IsIPv6(text))
            return new JoinEntry(Address.Canonical(text), null);
        return int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? new JoinEntry(Address.Canonical(text[..colon].Trim('[', ']')), port)
            : null;
    }
}

/// <summary>Finds out whether servers join other datacenters.</summary>
public static class WanJoins
{
    /// <summary>
    /// Whether the server gossips with servers of other datacenters, by a join list or through mesh gateways.
    /// </summary>
    public static bool IsJoined(Agent server) => HasJoinList(server) || server.Mesh.FederatesThroughGateways;

    public static bool HasJoinList(Agent server) =>
        server.Config["retry_join_wan"] is ListValue { Items.IsEmpty: false } or ScalarValue
        || server.Config["start_join_wan"] is ListValue { Items.IsEmpty: false };
}

/// <summary>
/// Join entries by which an agent joins itself. Such a join always succeeds, so the agent never retries the others. If
/// the network is late at boot, each server becomes a cluster of its own (tried with 1.6.5 and 1.10.11).
/// </summary>
public static class SelfJoin
{
    /// <param name="port">The port of the list: <c>serf_lan</c> or <c>serf_wan</c>.</param>
    public static bool IsSelf(Agent agent, Value entry, string port = "serf_lan")
    {
        if (JoinEntry.Parse(entry) is not { Host.Length: > 0 } join)
            return false;
        if (join.Port is not null && join.Port != agent.Ports[port].Number)
            return false;
        if (join.Host == agent.Address || join.Host == agent.AdvertisedAddress)
            return true;
        if (port == "serf_wan" && join.Host == (AdvertisedAddress.WanSettingOf(agent)?.Text ?? agent.WanAddress))
            return true;
        // The agent's name counts only on the LAN, because hosts in other datacenters can have the same name.
        if (port == "serf_lan" && join.Host.Equals(agent.Name, StringComparison.OrdinalIgnoreCase))
            return true;
        return join.Host is "127.0.0.1" or "localhost" && Listening.LocalAddressOf(agent, port) == "127.0.0.1";
    }
}
