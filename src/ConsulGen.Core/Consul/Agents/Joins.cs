namespace ConsulGen.Core;

/// <summary>An entry of <c>retry_join</c>, such as <c>10.0.0.1</c>, <c>[fd00::1]:8301</c> or a name.</summary>
/// <param name="Host">In canonical form.</param>
/// <param name="Port">If it is null, Consul uses the joining agent's own gossip port (all versions).</param>
public readonly record struct JoinEntry(string Host, int? Port)
{
    public bool IsLoopback => Host is "127.0.0.1" or "::1" or "localhost";

    /// <summary>Null for a URL, a template, or cloud discovery, which only the host can resolve.</summary>
    public static JoinEntry? Parse(Value value)
    {
        if (
            value is not ScalarValue { HasPlaceholders: false, Text: { Length: > 0 } text }
            || text.Contains("{{", StringComparison.Ordinal)
            || text.Contains('=', StringComparison.Ordinal)
            || text.Contains("://", StringComparison.Ordinal)
        )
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

/// <summary>Finds the agents that join lists refer to. Agents that share a list share the result.</summary>
/// <param name="addresses">Agents by the addresses that others use for them.</param>
/// <param name="port">The port of the lists: <c>serf_lan</c> or <c>serf_wan</c>.</param>
public sealed class JoinTargets(IReadOnlyDictionary<string, List<Agent>> addresses, string port)
{
    private readonly Dictionary<(ListValue List, int Port, string Address), List<Agent>?> _known = [];

    /// <summary>
    /// The agents that an agent joins in its datacenter. Null if that isn't known, or if it uses <c>start_join</c>.
    /// </summary>
    public List<Agent>? Find(Agent joiner) =>
        joiner.Config["start_join"] is null && joiner.RetryJoin is { } list
            ? Find(list, joiner)
            : null;

    /// <summary>Null if one of the entries can't be resolved.</summary>
    public List<Agent>? Find(ListValue list, Agent joiner)
    {
        // 127.0.0.1 is a different machine for each agent. Derived lists don't contain it.
        var key = (list, joiner.Ports[port].Number, list.Span.Exists ? joiner.Address : "");
        return _known.TryGetValue(key, out var targets) ? targets : _known[key] = Resolve(list, joiner);
    }

    private List<Agent>? Resolve(ListValue list, Agent joiner)
    {
        var targets = new List<Agent>();
        foreach (var item in list.Items)
        {
            if (JoinEntry.Parse(item) is not { } entry)
                return null;
            // A loopback address can belong to a host in the inventory. Otherwise, it is the joining agent.
            if (
                !addresses.TryGetValue(entry.Host, out var there)
                && !(entry.IsLoopback && addresses.TryGetValue(joiner.Address, out there))
            )
                return null;
            var meant = there.FindAll(t => t.Ports[port].Number == (entry.Port ?? joiner.Ports[port].Number));
            // If no agent uses this port, the entry has a wrong port, which retry-join-port reports.
            targets.AddRange(meant.Count > 0 || entry.IsLoopback ? meant : there);
        }

        return targets;
    }
}

public static class LanJoins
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
    public static bool IsSelf(Agent agent, Value entry, string port = "serf_lan") =>
        JoinEntry.Parse(entry) is { } join
        && (join.Port ?? agent.Ports[port].Number) == agent.Ports[port].Number
        && join.Host.Length > 0
        && (
            join.Host == agent.Address
            || join.Host == agent.AdvertisedAddress
            || (port == "serf_wan" && join.Host == (AdvertisedAddress.WanSettingOf(agent)?.Text ?? agent.WanAddress))
            // Hosts in other datacenters can have the same name.
            || (port == "serf_lan" && join.Host.Equals(agent.Name, StringComparison.OrdinalIgnoreCase))
            || (join.Host is "127.0.0.1" or "localhost" && Listening.LocalAddressOf(agent, port) == "127.0.0.1")
        );
}

/// <summary>
/// Cloud discovery in a join list: <c>provider=aws tag_key=consul tag_value=prod</c>.
/// Source: github.com/hashicorp/go-discover in each release from 1.1.0 to 1.19.2.
/// </summary>
public static partial class CloudJoin
{
    /// <summary>Required keys, without those that a provider can find on the machine.</summary>
    private static readonly ImmutableArray<(string Provider, ImmutableArray<string> Needs)> Needed =
    [
        ("aliyun", ["region", "tag_key", "tag_value"]),
        ("aws", ["tag_key", "tag_value"]),
        ("digitalocean", ["tag_name"]),
        ("gce", ["tag_value"]),
        ("mdns", ["service"]),
        ("os", ["tag_key", "tag_value"]),
        ("tencentcloud", ["region", "tag_key", "tag_value"]),
    ];

    /// <summary>Consul looks for this text anywhere in the entry.</summary>
    public static bool IsCloudJoin(string entry) => entry.Contains("provider=", StringComparison.Ordinal);

    /// <summary>
    /// Why a release can't use the entry, and the fix; null if it can. Neither contains a value, because values can be
    /// secrets.
    /// </summary>
    public static (string Why, string Help)? Problem(string entry, ConsulVersion version)
    {
        var words = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var word in Words().Matches(entry).Select(m => m.Value))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1 || equals == word.Length - 1)
                return (
                    "The entry contains a word that is not `key=value`",
                    "Write `key=value`, without spaces around `=`."
                );
            var (key, value) = (word[..equals], word[(equals + 1)..]);
            if (!value.StartsWith('"') && value.Contains('=', StringComparison.Ordinal))
                return ($"The value of `{key}` contains `=`", "Put the value in double quotes.");
            if (!words.TryAdd(key, value.Trim('"')))
                return ($"The entry contains `{key}` twice", "Remove one of them.");
        }

        var provider = words.GetValueOrDefault("provider", "");
        var known = AllowedValues.JoinProviders.KnownTo(version);
        if (!known.Contains(provider, StringComparer.Ordinal))
            return (
                $"Consul {version} doesn't support the provider \"{TruncatedText.Truncate(provider)}\"",
                $"Use one of {string.Join(", ", known)}."
            );
        if (provider == "azure" && !HasOnly("tag_name", "tag_value") && !HasOnly("resource_group", "vm_scale_set"))
            return (
                "The provider azure needs either a tag or a scale set",
                "Set `tag_name` and `tag_value`, or `resource_group` and `vm_scale_set`. Remove the other pair."
            );
        var needs = Needed.FirstOrDefault(n => n.Provider == provider).Needs;
        var missing = needs.IsDefault ? null : needs.FirstOrDefault(n => !words.ContainsKey(n));
        return missing is null ? null : ($"The provider {provider} needs `{missing}`", $"Add `{missing}=…`.");

        bool HasOnly(params string[] pair) =>
            words.Keys.Where(k => k is "tag_name" or "tag_value" or "resource_group" or "vm_scale_set")
                .ToHashSet()
                .SetEquals(pair);
    }

    /// <summary>Words separated by spaces. Text in double quotes can contain spaces.</summary>
    [GeneratedRegex("""(?:"(?:[^"\\]|\\.)*"|[^\s"])+""")]
    private static partial Regex Words();
}
