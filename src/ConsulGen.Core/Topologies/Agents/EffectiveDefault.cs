using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>What an agent does if a key isn't set.</summary>
public static class EffectiveDefault
{
    /// <summary>Whether a value is the same as the default. False if the default isn't known.</summary>
    public static bool IsDefault(string path, Value value, Agent agent) =>
        AgentKeys.Instance.Find(path) is { } key
        && key.IsKnownTo(agent.Version.ClampedToNewest)
        && IsDefault(key, value, agent)
        // Another key can set the same setting.
        && !KeySpellings.FindAlternatives(key).Any(k => agent.Config.At(k.Names.AsSpan()) is not null);

    /// <summary>The value of a key or its default. Durations are in seconds. Null if it isn't a number.</summary>
    public static double? NumberAt(string path, Agent agent)
    {
        var text = (agent.Config.At(path.Split('.')) as ScalarValue)?.Text;
        if (text is null && AgentKeys.Instance.Find(path) is { } key)
            text = Find(key, agent);
        return double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : GoDuration.Seconds(text);
    }

    private static bool IsDefault(AgentKey key, Value value, Agent agent)
    {
        if (value is MapValue { IsEmpty: true })
            return true;
        if (value is ScalarValue { Kind: ScalarKind.String, Text: "" } or ListValue { Items.IsEmpty: true })
            return string.IsNullOrEmpty(Find(key, agent));
        if (value is not ScalarValue { Kind: not ScalarKind.Null, HasPlaceholders: false } scalar)
            return false;
        return PortName.At(key.Path) is { } port
            ? int.TryParse(scalar.Text, CultureInfo.InvariantCulture, out var number)
                && Math.Max(number, 0) == port.DefaultFor(agent.IsServer, agent.Version)
            : Find(key, agent) is { } standard
                && string.Equals(
                    NormalizedValue.Normalize(key.Path, scalar.Text),
                    NormalizedValue.Normalize(key.Path, standard),
                    StringComparison.OrdinalIgnoreCase
                );
    }

    /// <summary>The default of a key, as in YAML. Null if it has none, or if it isn't known.</summary>
    public static string? Find(AgentKey key, Agent agent)
    {
        if (key.Default is null && FallbackKey(key) is { } decider)
        {
            var configured = KeySpellings
                .Find(decider)
                .Select(k => agent.Config.At(k.Names.AsSpan()))
                .FirstOrDefault(v => v is not null);
            return configured is null
                ? Find(AgentKeys.Instance.Find(decider)!, agent)
                : (configured as ScalarValue)?.Text;
        }

        foreach (var change in DefaultChanges.All)
            if (change.Key == key.Path)
                return change.In(agent.Version);
        return key.Path switch
        {
            "leave_on_terminate" => Word(!agent.IsServer),
            "skip_leave_on_interrupt" => Word(agent.IsServer),
            "rpc.enable_streaming" => Word(agent.IsServer && agent.Version.Has(Feature.StreamingByDefault)),
            "http_config.read_timeout" => Find(AgentKeys.Instance.Find("http_config.write_timeout")!, agent),
            "telemetry.enable_host_metrics" when agent.Config["cloud"] is null => Word(false),
            _ => key.Default,
        };
    }

    /// <summary>
    /// The key whose value applies if this one isn't set (agent/config/builder.go of 1.1.0 to 1.19.2).
    /// </summary>
    private static string? FallbackKey(AgentKey key) =>
        key.Path switch
        {
            "advertise_addr" or "serf_lan" or "serf_wan" => "bind_addr",
            "advertise_addr_wan" => "advertise_addr",
            "default_intention_policy" => "acl.default_policy",
            "enable_local_script_checks" => "enable_script_checks",
            "primary_datacenter" => "datacenter",
            "verify_incoming_https" or "verify_incoming_rpc" => "tls.defaults.verify_incoming",
            _ => key.Names switch
            {
                ["addresses", _] => "client_addr",
                ["tls", "grpc" or "https" or "internal_rpc", var name] => $"tls.defaults.{name}",
                _ => null,
            },
        };

    private static string Word(bool value) => value ? "true" : "false";
}

/// <summary>
/// Converts values with the same meaning to the same text, such as <c>60s</c> and <c>1m</c>, or <c>Example.com.</c> and
/// <c>example.com</c>.
/// </summary>
public static class NormalizedValue
{
    /// <summary>Keys whose values are case-insensitive.</summary>
    private static readonly ImmutableArray<string> CaseInsensitive =
    [
        "acl_datacenter",
        "alt_domain",
        "datacenter",
        "domain",
        "log_level",
        "node_id",
        "primary_datacenter",
    ];

    /// <summary>Lists whose order doesn't matter.</summary>
    private static readonly ImmutableArray<string> Unordered =
    [
        "auto_encrypt.dns_san",
        "auto_encrypt.ip_san",
        "experiments",
        "http_config.allow_write_http_from",
        "http_config.block_endpoints",
        "serf_lan_allowed_cidrs",
        "serf_wan_allowed_cidrs",
        "telemetry.dogstatsd_tags",
    ];

    /// <summary>Whether two values are written differently but mean the same.</summary>
    public static bool MeansTheSame(string path, Value? a, Value? b)
    {
        if (a is null || b is null || ValueComparison.AreEqual(a, b))
            return false;
        return ValueComparison.AreEqual(Normalize(path, a), Normalize(path, b));
    }

    /// <summary>
    /// Returns one spelling for all values of an agent key that mean the same. Invalid values stay as they are.
    /// </summary>
    public static Value Normalize(string path, Value value) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.Integer } whole when AgentKeys.Instance.Find(path)?.Type == "float" =>
                new ScalarValue(ScalarKind.Float, whole.Text),
            ScalarValue { Kind: not ScalarKind.Null } scalar => NormalizeScalar(path, scalar),
            ListValue list when Unordered.Contains(path) => list.With([
                .. list.Items.OrderBy(i => (i as ScalarValue)?.Text, StringComparer.Ordinal),
            ]),
            _ => value,
        };

    private static ScalarValue NormalizeScalar(string path, ScalarValue scalar)
    {
        var text = Normalize(path, scalar.Text);
        return text == scalar.Text ? scalar : ScalarValue.From(text);
    }

    /// <summary>
    /// Returns one spelling for all scalars of an agent key that mean the same. Durations become seconds.
    /// </summary>
    /// <param name="text">A scalar as in YAML.</param>
    public static string Normalize(string path, string text)
    {
        if (path == "data_dir")
            return text.Length > 1 ? text.TrimEnd('/') : text;
        if (CaseInsensitive.Contains(path))
            return (path.EndsWith("domain", StringComparison.Ordinal) ? text.Trim('.') : text).ToLowerInvariant();
        return AgentKeys.Instance.Find(path)?.Type switch
        {
            "duration" when GoDuration.Seconds(text) is { } seconds => string.Create(
                CultureInfo.InvariantCulture,
                $"{seconds}s"
            ),
            "string" => Listening.AddressesIn(path, text) ?? text,
            _ => text,
        };
    }
}
