using System.Text.Json.Serialization;
using ConsulGen.Core.Consul;

// Objects of Consul's HTTP API, with its names. The parser skips all other fields, and that is how secrets are dropped:
// add no field that can hold one, such as the output of a check, tags, or the text of a policy. A field without a
// default is required, so that an answer of another shape doesn't look like a healthy one.
namespace ConsulGen.Import;

/// <summary>A member of the gossip pool, from <c>/v1/agent/members</c>.</summary>
/// <param name="Status">1 alive, 2 leaving, 3 left, 4 failed.</param>
public sealed record Member(string Name, string Addr, int Status, MemberTags Tags)
{
    [JsonIgnore]
    public bool IsAlive => Status == 1;

    [JsonIgnore]
    public bool HasFailed => Status == 4;

    [JsonIgnore]
    public bool IsServer => Tags.Role == "consul";

    /// <summary>The version in the <c>build</c> tag, or null if the tag has none. The tag has no edition.</summary>
    [JsonIgnore]
    public ConsulVersion? Version =>
        ConsulVersion.Parse(string.Concat(Tags.Build.TakeWhile(c => c == '.' || char.IsAsciiDigit(c))));
}

/// <summary>The gossip tags of a <see cref="Member"/>.</summary>
/// <param name="Build">The version, a colon, and the revision.</param>
/// <param name="Acls">"0" if ACLs are off. Recent versions set it only on servers.</param>
/// <param name="Bootstrap">"1" with <c>bootstrap</c>, and with <c>bootstrap_expect = 1</c>.</param>
/// <param name="UseTls">"1" if a server has a certificate.</param>
/// <param name="Nonvoter">"1" on a read replica.</param>
public sealed record MemberTags(
    string Role = "",
    string Build = "",
    string Id = "",
    string? Acls = null,
    string? Bootstrap = null,
    [property: JsonPropertyName("use_tls")] string? UseTls = null,
    string? Nonvoter = null
);

/// <summary>A server, from <c>/v1/operator/raft/configuration</c>.</summary>
/// <param name="Node">"(unknown)" if no member has the address.</param>
/// <param name="Address">The IP address and the RPC port.</param>
public sealed record RaftPeer(string Node, string Address, bool Voter);

/// <summary>The answer of <c>/v1/operator/autopilot/health</c>.</summary>
public sealed record AutopilotHealth(int FailureTolerance)
{
    /// <summary>
    /// The health of each server. Empty in the first seconds of a leader, when Consul 1.7.3 sends null.
    /// </summary>
    [System.Diagnostics.CodeAnalysis.AllowNull]
    public IReadOnlyList<ServerHealth> Servers
    {
        get => field ?? [];
        init;
    }
}

/// <summary>One server as autopilot sees it.</summary>
/// <param name="LastIndex">Of its Raft log, when autopilot last asked it. That happens every two seconds.</param>
public sealed record ServerHealth(
    string Name,
    string SerfStatus,
    bool Healthy,
    bool Leader,
    long LastIndex,
    string Version = ""
);

/// <summary>A node, from <c>/v1/catalog/nodes</c>.</summary>
/// <param name="Id">Empty for most external nodes.</param>
/// <param name="TaggedAddresses">
/// Null until the node's agent has synced, because the leader registers a member without them (1.7.3 and 1.21.4).
/// </param>
public sealed record CatalogNode(string Node, string Id, NodeMeta? Meta = null, NodeAddresses? TaggedAddresses = null)
{
    /// <summary>Whether a tool such as consul-k8s or consul-ecs updates and removes its services.</summary>
    [JsonIgnore]
    public bool IsOrchestrated => Meta is { Synthetic: "true" } or { Source: not null };

    [JsonIgnore]
    public bool IsExternal => Meta?.External == "true";
}

/// <summary>The tagged addresses of a node.</summary>
public sealed record NodeAddresses(string? Lan = null);

/// <summary>The node metadata that shows who registered a node.</summary>
/// <param name="External">"true" marks a node without an agent, by the convention of consul-esm.</param>
/// <param name="Source">Set by tools that copy another catalog, such as that of Kubernetes.</param>
/// <param name="Segment">Each agent sets it. It is empty outside the network segments of Consul Enterprise.</param>
public sealed record NodeMeta(
    [property: JsonPropertyName("external-node")] string? External = null,
    [property: JsonPropertyName("synthetic-node")] string? Synthetic = null,
    [property: JsonPropertyName("external-source")] string? Source = null,
    [property: JsonPropertyName("consul-network-segment")] string? Segment = null
);

/// <summary>A health check in the catalog.</summary>
/// <param name="ServiceId">Empty for a check of the node.</param>
/// <param name="Definition">Tells consul-esm how to run the check. The checks of agents have an empty one.</param>
public sealed record ObservedCheck(
    string Node,
    string ServiceId,
    string ServiceName,
    CheckDefinition? Definition = null
);

/// <summary>How often a health check runs, as a Go duration.</summary>
public sealed record CheckDefinition(string? Interval = null);

/// <summary>How full an agent's disk is, from 0 to 100.</summary>
public sealed record DiskUsage(double UsedPercent);

/// <summary>A reference to an ACL policy or role.</summary>
public sealed record AclLink(string Id, string Name)
{
    /// <summary>The ID of the built-in policy <c>global-management</c>, which can be renamed.</summary>
    public const string Management = "00000000-0000-0000-0000-000000000001";
}

/// <summary>An ACL token without its secret.</summary>
/// <param name="Description">Only a <see cref="PrivilegedToken"/> keeps it.</param>
public sealed record ObservedToken(
    string AccessorId,
    string? Description = null,
    IReadOnlyList<AclLink>? Policies = null,
    IReadOnlyList<AclLink>? Roles = null,
    IReadOnlyList<TemplateLink>? TemplatedPolicies = null,
    string? AuthMethod = null,
    DateTimeOffset? ExpirationTime = null,
    bool Local = false,
    bool Legacy = false
)
{
    public const string Anonymous = "00000000-0000-0000-0000-000000000002";
}

/// <summary>A reference to a templated policy.</summary>
public sealed record TemplateLink(string TemplateName);

/// <summary>An ACL role with its policies.</summary>
public sealed record ObservedRole(
    string Id,
    IReadOnlyList<AclLink>? Policies = null,
    IReadOnlyList<TemplateLink>? TemplatedPolicies = null
);

/// <summary>The answer of <c>/v1/acl/replication</c>.</summary>
/// <param name="LastSuccess">The year 1 if there was none. The same holds for <paramref name="LastError"/>.</param>
public sealed record AclReplication(bool Enabled, bool Running, DateTimeOffset LastSuccess, DateTimeOffset LastError);

/// <summary>An intention of the service mesh.</summary>
/// <param name="Action">Null if the intention has permissions for requests instead.</param>
public sealed record ObservedIntention(
    string SourceName,
    string DestinationName,
    string? Action = null,
    string? SourcePeer = null
);

/// <summary>A connection to a peered cluster, with its state.</summary>
/// <param name="State">Only <c>ACTIVE</c> can be connected.</param>
/// <param name="StreamStatus">Null before Consul 1.14.</param>
/// <param name="PassingImports">
/// Not from the same answer: the number of imported services that look healthy. Null if they weren't read.
/// </param>
public sealed record Peering(
    string Name,
    string State,
    PeeringActivity? StreamStatus = null,
    int? PassingImports = null
)
{
    /// <summary>Heartbeats come every 15 seconds. The rest allows for a clock that differs from ours.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(5);

    /// <summary>Tells whether the peer has sent nothing for a long time. False if that is unknown.</summary>
    public bool IsSilent(DateTimeOffset now) =>
        // The comparisons are negated, so that a missing time counts as silence.
        StreamStatus is { } stream
        && !(now - stream.LastHeartbeat < MaxSilence)
        && !(now - stream.LastReceive < MaxSilence);
}

/// <summary>When a peer was last heard from.</summary>
public sealed record PeeringActivity(DateTimeOffset? LastHeartbeat = null, DateTimeOffset? LastReceive = null);
