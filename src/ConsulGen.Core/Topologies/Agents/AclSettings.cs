using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// An agent's ACL settings, in the spelling of 1.4.0 and later or in the older one. Source: agent/config/builder.go of
/// 1.4.0 to 1.10.11, and deprecated.go since then.
/// </summary>
public readonly struct AclSettings(Agent agent)
{
    private readonly MapValue _acl = agent.Config.Map("acl");

    /// <summary>Whether ACLs are enabled. In the older spelling, <c>acl_datacenter</c> alone turns ACLs on.</summary>
    public bool IsOn => IsSwitchedOn(_acl.Flag("enabled"), IsSet(agent.Config["acl_datacenter"]));

    /// <summary>Whether a request is refused if no rule allows it.</summary>
    public bool DeniesByDefault => IsOn && DefaultPolicy is ScalarValue { Text: "deny" };

    /// <summary>
    /// The default policy in either spelling, or null if it isn't set. Consul's default is <c>allow</c>.
    /// </summary>
    public Value? DefaultPolicy => _acl["default_policy"] ?? agent.Config["acl_default_policy"];

    /// <summary>The key of <see cref="DefaultPolicy"/>, in the spelling of the agent's version.</summary>
    public string DefaultPolicyKey =>
        agent.Version.Has(Feature.AclStanza) ? "acl.default_policy" : "acl_default_policy";

    /// <summary>Whether the agent has a token for its own requests.</summary>
    public bool HasToken => HasDefaultToken || TokenFor("agent") is not null;

    /// <summary>Whether the agent has a token for services in configuration files that have none themselves.</summary>
    public bool HasServiceToken =>
        HasDefaultToken || (agent.Version.Has(Feature.FileServiceToken) && IsSet(FileServiceToken));

    /// <summary>Whether services in configuration files are registered without a token.</summary>
    public bool HasServicesWithoutToken => ServicesWithoutToken.Any();

    /// <summary>The ids of the services that <see cref="HasServicesWithoutToken"/> is about.</summary>
    public IEnumerable<string> ServicesWithoutToken =>
        HasServiceToken
            ? []
            : agent.AllServices.Where(s => !DefinitionKeys.IsSet(s.Definition, "token")).Select(s => s.Id);

    public bool HasDnsToken => HasDefaultToken || (DnsTokenKey is not null && IsSet(_acl.At("tokens", "dns")));

    /// <summary>The key of the token for DNS queries, or null before 1.17.0, which has no DNS token.</summary>
    public string? DnsTokenKey => agent.Version.Has(Feature.DnsToken) ? "acl.tokens.dns" : null;

    /// <summary>The token for requests that have none.</summary>
    public Value? DefaultToken => TokenFor("default");

    /// <summary>Works without a leader, and only for the agent's own API. Consul 1.11.0 renamed it.</summary>
    public Value? RecoveryToken => TokenFor("agent_recovery") ?? TokenFor("agent_master");

    /// <summary>Whether the agent has a token to copy ACLs from the primary datacenter.</summary>
    /// <remarks>The default token doesn't replace it (agent/token/store.go).</remarks>
    public bool HasReplicationToken => TokenFor("replication") is not null;

    /// <summary>The token for a purpose, in either spelling. Null if it isn't set.</summary>
    /// <param name="purpose">A key of <c>acl.tokens</c>.</param>
    public Value? TokenFor(string purpose) =>
        NullIfEmpty(_acl.At("tokens", purpose)) ?? NullIfEmpty(agent.Config[OldNameOf(purpose)]);

    /// <summary>The key of a token before 1.4.0. The API of releases before 1.4.3 uses it too.</summary>
    public static string OldNameOf(string purpose) =>
        purpose switch
        {
            "default" => "acl_token",
            "agent" => "acl_agent_token",
            _ => $"acl_{purpose}_token",
        };

    /// <summary>The key of a token, in the spelling that the agent's release accepts.</summary>
    /// <param name="purpose">A key of <c>acl.tokens</c>.</param>
    public string KeyOf(string purpose) =>
        agent.Version.Has(Feature.AclStanza) ? "acl.tokens." + purpose : OldNameOf(purpose);

    /// <summary>Whether requests have a token even if none is set for their purpose.</summary>
    public bool HasDefaultToken => DefaultToken is not null;

    /// <summary>Whether the default token is the one that ConsulGen adds for DNS before Consul 1.17.</summary>
    public bool HasDerivedDefaultToken =>
        DefaultToken is SecretValue
        && agent.DeclaredConfig.At("acl", "tokens", "default") is null
        && agent.Security.Acl is not null
        && agent.DeclaredConfig["acl_token"] is null;

    /// <summary>Whether a server requires <c>list</c>, and not only <c>read</c>, to read a key prefix.</summary>
    public bool ChecksKeyLists =>
        (_acl.Flag("enable_key_list_policy") ?? agent.Config.Flag("acl_enable_key_list_policy")) is true;

    /// <summary>Whether tokens that were set over the API survive a restart.</summary>
    public bool PersistsTokens => _acl.Flag("enable_token_persistence") is true;

    /// <summary>
    /// Whether the operator seems to set tokens over the API. If the agent's token is in its files, the others are
    /// expected there too.
    /// </summary>
    public bool GetsTokensFromApi => PersistsTokens && !HasToken;

    /// <summary>
    /// Whether token replication is enabled. In the older spelling, the replication token alone turns replication on.
    /// </summary>
    public bool ReplicatesTokens =>
        IsSwitchedOn(
            _acl.Flag("enable_token_replication") ?? agent.Config.Flag("enable_acl_replication"),
            IsSet(agent.Config["acl_replication_token"])
        );

    /// <summary>The datacenter that manages tokens and policies, in lower case as Consul compares it.</summary>
    public string Primary => NamedPrimary ?? agent.Datacenter.ToLowerInvariant();

    public bool IsInPrimary => string.Equals(Primary, agent.Datacenter, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// The primary datacenter in lower case. Null if the agent names no primary datacenter. Its own datacenter is the
    /// primary one then.
    /// </summary>
    public string? NamedPrimary => (PrimaryValue as ScalarValue)?.Text.ToLowerInvariant();

    public Value? PrimaryValue => PrimaryIn(agent.Config);

    /// <summary>The setting that names the primary datacenter, in either spelling. Null if it isn't set.</summary>
    public static Value? PrimaryIn(MapValue config) =>
        NullIfEmpty(config["primary_datacenter"]) ?? NullIfEmpty(config["acl_datacenter"]);

    /// <summary>The token that <c>consul acl bootstrap</c> creates first. Null if Consul chooses it.</summary>
    public Value? FirstToken =>
        _acl.At("tokens", "initial_management") ?? _acl.At("tokens", "master") ?? agent.Config["acl_master_token"];

    /// <summary>
    /// Keys of <c>acl.tokens</c> whose tokens must be created over the API before an agent uses them. Consul refuses an
    /// unknown token even if the default policy is <c>allow</c> (tried with 1.6.5, 1.8.4 and 1.10.11).
    /// </summary>
    public static ImmutableArray<string> TokensToCreate { get; } =
    ["agent", "config_file_service_registration", "default", "dns", "replication"];

    /// <summary>The keys of <see cref="TokensToCreate"/> before 1.4.0.</summary>
    public static ImmutableArray<string> OldTokensToCreate { get; } =
    ["acl_agent_token", "acl_replication_token", "acl_token"];

    /// <summary>The keys of <see cref="FirstToken"/>, newest first.</summary>
    public static ImmutableArray<string> FirstTokenKeys { get; } =
    ["acl.tokens.initial_management", "acl.tokens.master", "acl_master_token"];

    private Value? FileServiceToken => _acl.At("tokens", "config_file_service_registration");

    /// <summary>In some releases, an older key switches a feature on even against <c>false</c>.</summary>
    private bool IsSwitchedOn(bool? enabled, bool byOlderKey)
    {
        if (byOlderKey && agent.Version.Has(Feature.OldAclKeysSwitchOn))
            return true;
        return enabled ?? byOlderKey;
    }

    private static bool IsSet(Value? value) => NullIfEmpty(value) is not null;

    private static Value? NullIfEmpty(Value? value) =>
        value is SecretValue or ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 } ? value : null;
}

/// <summary>
/// Tokens in an agent's files that must be created over the API first: the agent's own, and those of its services.
/// </summary>
public static class TokensToCreate
{
    /// <summary>
    /// The first such token, with the path of its key. Null if there is none except <paramref name="first"/>, which
    /// <c>consul acl bootstrap</c> creates.
    /// </summary>
    public static (string Path, Value Token)? FindFirst(Agent agent, Value? first)
    {
        foreach (var (path, value) in All(agent))
        {
            var isSet = value is SecretValue or ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 };
            if (isSet && !IsSame(value!, first))
                return (path, value!);
        }

        return null;
    }

    public static bool IsSame(Value token, Value? other) =>
        (token, other) switch
        {
            (SecretValue a, SecretValue b) => a.Name == b.Name,
            (ScalarValue a, ScalarValue b) => a.Text == b.Text,
            _ => false,
        };

    private static IEnumerable<(string Path, Value? Value)> All(Agent agent)
    {
        foreach (var key in AclSettings.TokensToCreate)
            yield return ($"acl.tokens.{key}", agent.Config.Map("acl").At("tokens", key));
        foreach (var key in AclSettings.OldTokensToCreate)
            yield return (key, agent.Config[key]);
        foreach (var service in agent.Services)
            yield return ($"services.{service.Id}.token", service.Definition["token"]);
    }
}
