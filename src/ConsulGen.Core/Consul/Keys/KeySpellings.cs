namespace ConsulGen.Core.Consul;

/// <summary>
/// Old and new names of settings. For example, <c>tls.internal_rpc.verify_incoming</c> was <c>verify_incoming_rpc</c>
/// before 1.12.0.
/// </summary>
public static class KeySpellings
{
    /// <summary>The old names of each key, newest first.</summary>
    private static readonly Lazy<ILookup<string, AgentKey>> OldNames = new(() =>
        AgentKeys
            .Instance.With("replacement")
            .SelectMany(old => old.Replacements.Select(r => (New: r.Key, Old: old)))
            .OrderByDescending(p => p.Old.Since.General)
            .ToLookup(p => p.New, p => p.Old)
    );

    /// <summary>For each key, the old keys that set it in addition to their own replacement.</summary>
    private static readonly Lazy<ILookup<string, AgentKey>> OldKeysWithSideEffect = new(() =>
        AgentKeys
            .Instance.With("replacement")
            .SelectMany(old => old.Replacements.SelectMany(r => r.Companions).Select(c => (c.Key, Old: old)))
            .ToLookup(p => p.Key, p => p.Old)
    );

    /// <summary>All names of a setting, newest first.</summary>
    /// <param name="newest">Its path in the newest release.</param>
    public static IEnumerable<AgentKey> Find(string newest) =>
        AgentKeys.Instance.Find(newest) is { } key
            ? OldNames.Value[newest].Prepend(key)
            : throw new ArgumentException($"no key {newest}", nameof(newest));

    /// <summary>
    /// Other keys that can set the same setting: its other names, and older keys that set several settings.
    /// </summary>
    public static IEnumerable<AgentKey> FindAlternatives(AgentKey key)
    {
        var newestPath = key.Replacements is [.., var newest] ? newest.Key : key.Path;
        return Find(newestPath).Where(other => other != key).Concat(OldKeysWithSideEffect.Value[key.Path]);
    }

    /// <summary>The name that a release uses. Null if it doesn't have the setting.</summary>
    public static AgentKey? For(string newest, ConsulVersion version) =>
        Find(newest).FirstOrDefault(k => k.IsKnownTo(version.ClampedToNewest));
}

/// <summary>
/// Keys from before 1.1.0 that people still copy from old pages, and what to use instead. Source: CHANGELOG of 0.8 to
/// 1.1.0, and agent/config/builder.go of 1.0.0.
/// </summary>
public static class ReplacedKeys
{
    private const string CloudJoin =
        "Use `retry_join` with a provider: `retry_join: [\"provider=aws tag_key=… tag_value=…\"]`.";
    private const string RpcGone = "Remove it. Commands use the HTTP API instead.";

    private static readonly Dictionary<string, string> Replacements = new()
    {
        ["addresses.rpc"] = RpcGone,
        ["atlas_infrastructure"] = "Remove it. Atlas no longer exists.",
        ["check.script"] = "Use `args`, a list of the program and its arguments.",
        ["dogstatsd_addr"] = "Use `telemetry.dogstatsd_addr`.",
        ["http_api_response_headers"] = "Use `http_config.response_headers`.",
        ["ports.rpc"] = RpcGone,
        ["retry_join_azure"] = CloudJoin,
        ["retry_join_ec2"] = CloudJoin,
        ["retry_join_gce"] = CloudJoin,
        ["statsd_addr"] = "Use `telemetry.statsd_address`.",
        ["statsite_addr"] = "Use `telemetry.statsite_address`.",
        ["statsite_prefix"] = "Use `telemetry.metrics_prefix`.",
        ["tls.verify_server_hostname"] = "Move it to `tls.internal_rpc.verify_server_hostname`.",
    };

    /// <summary>What to do, in full sentences. Null for other keys.</summary>
    /// <param name="name">The key as in Consul's messages. <c>check.script</c> stands for all checks.</param>
    public static string? ReplacementFor(string name) => Replacements.GetValueOrDefault(name);
}
