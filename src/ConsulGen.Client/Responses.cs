using System.Text.Json.Serialization;

// Answers of Consul's API that the reader converts, and that aren't part of the observed cluster.
namespace ConsulGen.Client;

internal sealed record Authorization(string Resource, bool Allow);

internal sealed record RaftConfiguration(IReadOnlyList<RaftPeer> Servers);

internal sealed record CaRoots(IReadOnlyList<CaRoot>? Roots = null);

internal sealed record CaRoot(bool Active, string RootCert, IReadOnlyList<string>? IntermediateCerts = null);

internal sealed record NodeCoordinate(string Node, Coordinate Coord);

internal sealed record Coordinate(IReadOnlyList<double> Vec);

internal sealed record HostInfo(DiskUsage Disk);

internal sealed record AgentMetrics(IReadOnlyList<Gauge> Gauges);

internal sealed record Gauge(string Name, double Value);

internal sealed record ServiceSummary(int ChecksCritical, string? PeerName = null);

internal sealed record EntryVersion(long ModifyIndex, string Name = "");

internal sealed record PolicyText(string Rules = "", IReadOnlyList<string>? Datacenters = null);

internal sealed record AclIdentity(string? ServiceName = null, string? NodeName = null);

internal sealed record TemplatedPolicy(string TemplateName, TemplateVariables? TemplateVariables = null);

internal sealed record TemplateVariables(string Name = "");

/// <param name="Ports">Since Consul 1.22, a service can have several.</param>
internal sealed record ServiceInstance(
    string Id,
    string Service = "",
    int Port = 0,
    string Address = "",
    IReadOnlyList<JsonElement>? Ports = null
);

internal sealed record NodeServices(IReadOnlyList<ServiceInstance>? Services = null);

/// <summary>A node, from <c>/v1/internal/ui/nodes</c>.</summary>
/// <param name="PeerName">Empty unless a peer has exported it.</param>
internal sealed record NodeDump(string Node, IReadOnlyList<ServiceInstance>? Services = null, string PeerName = "");

internal sealed record CheckStatus(string CheckId, string Status, string ServiceId);

/// <param name="MaxTokenTtl">Only a single read is known to have it, and <paramref name="Config"/>.</param>
internal sealed record AuthMethodInfo(
    string Name,
    string Type,
    string? MaxTokenTtl = null,
    AuthMethodConfig? Config = null
);

internal sealed record AuthMethodConfig(IReadOnlyDictionary<string, string>? ClaimMappings = null);

/// <summary>A token or a role.</summary>
/// <param name="Rules">Only a legacy token has its own.</param>
internal sealed record AclLinks(
    string? AccessorId = null,
    IReadOnlyList<AclLink>? Policies = null,
    IReadOnlyList<AclLink>? Roles = null,
    IReadOnlyList<AclIdentity>? ServiceIdentities = null,
    IReadOnlyList<AclIdentity>? NodeIdentities = null,
    IReadOnlyList<TemplatedPolicy>? TemplatedPolicies = null,
    string? Rules = null
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AclLinks))]
[JsonSerializable(typeof(PolicyText))]
[JsonSerializable(typeof(NodeServices))]
[JsonSerializable(typeof(IReadOnlyList<NodeDump>))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, ServiceInstance>))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, CheckStatus>))]
[JsonSerializable(typeof(IReadOnlyList<CheckStatus>))]
[JsonSerializable(typeof(IReadOnlyList<AuthMethodInfo>))]
[JsonSerializable(typeof(IReadOnlyList<ObservedRole>))]
[JsonSerializable(typeof(AgentMetrics))]
[JsonSerializable(typeof(IReadOnlyList<NodeCoordinate>))]
[JsonSerializable(typeof(CaRoots))]
[JsonSerializable(typeof(HostInfo))]
[JsonSerializable(typeof(RaftConfiguration))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, JsonElement>))]
[JsonSerializable(typeof(IReadOnlyList<Authorization>))]
[JsonSerializable(typeof(IReadOnlyList<EntryVersion>))]
[JsonSerializable(typeof(IReadOnlyList<JsonElement>))]
[JsonSerializable(typeof(IReadOnlyList<ServiceSummary>))]
internal sealed partial class ResponseTypes : JsonSerializerContext;
