using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A token that one agent needs, and its rights.</summary>
/// <param name="Name">Its first purpose, such as <c>agent</c> or <c>default</c>, or the name of its
/// secret.</param>
public sealed record AgentToken(string Name)
{
    /// <summary>Registers services from configuration files. Without it, the agent uses its default token.</summary>
    public const string ServiceRegistration = "config_file_service_registration";

    /// <summary>
    /// The names under which the agent accepts the token over its API. Empty if only services use it.
    /// </summary>
    public ImmutableArray<string> Slots { get; private set; } = [];

    /// <summary>The secret in the inventory that contains the token. Null if the agent gets it over the API.</summary>
    public string? Secret { get; private init; }

    /// <summary>Whether the token registers the node and its checks.</summary>
    public bool WritesNode { get; private set; }

    /// <summary>Whether the token answers DNS queries.</summary>
    public bool ReadsNames { get; private set; }

    /// <summary>Whether a proxy or gateway uses the token to find the services that it calls.</summary>
    public bool FindsUpstreams { get; private set; }

    /// <summary>Whether a mesh gateway uses the token, in a release that supports peering.</summary>
    public bool RunsMeshGateway { get; private set; }

    /// <summary>Whether an API gateway uses the token.</summary>
    public bool RunsApiGateway { get; private set; }

    /// <summary>The first key with raw JSON for Envoy among the token's services. Null if there is none.</summary>
    public Entry? EnvoyJson { get; private set; }

    /// <summary>The watches that use the token.</summary>
    public ImmutableArray<Watch> Watches { get; private set; } = [];

    /// <summary>Whether requests without a token get its rights.</summary>
    public bool IsDefault => Slots.Contains("default");

    /// <summary>Whether the token copies ACLs from the primary datacenter.</summary>
    public bool Replicates { get; private set; }

    /// <summary>The services that the token registers, in ordinal order.</summary>
    public ImmutableSortedSet<string> Services { get; private set; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>
    /// The tokens for the agent, for services and checks in configuration files, for DNS, and those that services name.
    /// Releases use them differently: agent/local/state.go, agent/dns.go and agent/agent_endpoint.go of 1.4.0 to 1.21.
    /// </summary>
    /// <param name="first">The first management token, which <c>consul acl bootstrap</c> creates.</param>
    /// <returns>Tokens for the default partition and namespace only. Others belong to their owners.</returns>
    public static ImmutableArray<AgentToken> FromAgent(Agent agent, Value? first)
    {
        if (Tenancy.PartitionOf(agent) is not null)
            return [];
        var tokens = new List<AgentToken>(3);
        ForSlot("agent").WritesNode = true;
        var definitions = AgentDefinitions.FromAgent(agent);
        // Services in files use the token for registration if the version has it. But if the inventory sets only a
        // default token, they use that.
        var usesRegistrationToken =
            agent.Version.Has(Feature.FileServiceToken)
            && (!agent.Acl.HasDefaultToken || agent.Acl.TokenFor(ServiceRegistration) is not null);
        var slotOfFiles = usesRegistrationToken ? ServiceRegistration : "default";
        foreach (var service in definitions.Services)
        {
            if (service.Text("name") is not { Length: > 0 } name || !Tenancy.IsDefault(service))
                continue;
            if (ForService(service) is not { } token)
                continue;
            token.Services = token.Services.Add(name);
            token.FindsUpstreams |= DefinitionKeys.HasProxy(service);
            token.RunsMeshGateway |=
                service.Text("kind") == "mesh-gateway" && agent.Version.Has(Feature.MeshGatewayCertificate);
            token.RunsApiGateway |= service.Text("kind") == "api-gateway";
            token.EnvoyJson ??= DefinitionKeys.ListEnvoyJson(service).FirstOrDefault();
            if (service.At("connect", "sidecar_service") is { } sidecar and not ScalarValue)
                token.Services = token.Services.Add((sidecar as MapValue)?.Text("name") ?? name + "-sidecar-proxy");
        }

        if (definitions.OwnChecks.Any(c => !DefinitionKeys.IsSet(c, "token") && !DefinitionKeys.IsSet(c, "service_id")))
            ForSlot(slotOfFiles).WritesNode = true;
        if (definitions.OwnChecks.Any(c => c["token"] is SecretValue { Name: GeneratedSecrets.AgentToken }))
            ForSecret(GeneratedSecrets.AgentToken, "checks").WritesNode = true;
        var watches = agent.Watches.Where(w => w.Definition["token"] is SecretValue { Name: GeneratedSecrets.Watches });
        if (watches.Any())
            ForSecret(GeneratedSecrets.Watches, "watches").Watches = [.. watches];
        if (agent.Ports.Dns.IsOpen)
            ForSlot(agent.Acl.DnsTokenKey is null ? "default" : "dns").ReadsNames = true;
        if (agent.IsServer && !agent.Acl.IsInPrimary)
            ForSlot("replication").Replicates = true;
        return [.. tokens];

        // Null if the service has a token that ConsulGen doesn't create.
        AgentToken? ForService(MapValue service)
        {
            if (service["token"] is SecretValue secret && !TokensToCreate.IsSame(secret, first))
                return ForSecret(secret.Name, "service-" + secret.Name);
            return DefinitionKeys.IsSet(service, "token") ? null : ForSlot(slotOfFiles);
        }

        AgentToken ForSlot(string slot)
        {
            var token =
                agent.Acl.TokenFor(slot) is SecretValue secret && !TokensToCreate.IsSame(secret, first)
                    ? ForSecret(secret.Name, slot)
                    : tokens.Find(t => t.Secret is null && t.Name == slot) ?? Add(new AgentToken(slot));
            var name = NameOf(agent, slot);
            if (!token.Slots.Contains(name))
                token.Slots = token.Slots.Add(name);
            return token;
        }

        AgentToken ForSecret(string secret, string name) =>
            tokens.Find(t => t.Secret == secret) ?? Add(new AgentToken(name) { Secret = secret });

        AgentToken Add(AgentToken token)
        {
            tokens.Add(token);
            return token;
        }
    }

    private static string NameOf(Agent agent, string slot) =>
        agent.Version.Has(Feature.AgentTokenNames) ? slot : AclSettings.OldNameOf(slot);
}

/// <summary>
/// Secrets that the presets <c>gossip</c> and <c>acl</c> use. The inventory doesn't need to define them, because
/// <c>consulgen secrets</c> creates them. If the inventory does, its definition says where the value comes from.
/// </summary>
internal static class GeneratedSecrets
{
    public const string GossipKey = "gossip_key";

    public const string AgentToken = "agent_token";

    /// <summary>Lets <c>consulgen recover</c> ask a server how new its data is, while there is no leader.</summary>
    public const string RecoveryToken = "recovery_token";

    /// <summary>Reads what an agent's watches watch.</summary>
    public const string Watches = "watches_token";

    private const string DefaultToken = "default_token";
    private const string ReplicationToken = "replication_token";

    public static ImmutableArray<string> Names { get; } =
    [GossipKey, AgentToken, DefaultToken, RecoveryToken, ReplicationToken, Watches];

    /// <summary>
    /// The secret for a key of <c>acl.tokens</c>. One token does everything that the agent does itself. <c>default</c>
    /// is another one, because all requests without a token get its rights.
    /// </summary>
    public static string TokenFor(string purpose) =>
        purpose switch
        {
            "default" => DefaultToken,
            "replication" => ReplicationToken,
            _ => AgentToken,
        };
}
