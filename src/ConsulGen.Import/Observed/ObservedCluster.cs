using System.Text.Json.Serialization;
using ConsulGen.Core.Consul;

namespace ConsulGen.Import;

/// <summary>What the API of a running cluster showed at one time. It has no secrets, so it can be saved.</summary>
/// <param name="Format">Changes whenever an older saved file would be misread.</param>
/// <param name="Datacenters">That of the agent at the given address comes first.</param>
public sealed record ObservedCluster(int Format, DateTimeOffset Time, IReadOnlyList<ObservedDatacenter> Datacenters)
{
    public const int CurrentFormat = 2;

    /// <summary>All datacenters share them. See <see cref="ObservedEntries"/> for what is left out.</summary>
    public required Observation<IReadOnlyList<JsonObject>> ConfigEntries { get; init; }
}

/// <summary>
/// A complete answer, or why there is none. With neither, there is nothing to ask for, such as tokens without ACLs.
/// </summary>
/// <param name="Problem">In sentences. It names the missing right, if that is the cause.</param>
public sealed record Observation<T>(T? Value = null, string? Problem = null)
    where T : class
{
    /// <summary>Converts the value if there is one, and keeps the problem.</summary>
    public Observation<TResult> Select<TResult>(Func<T, TResult?> convert)
        where TResult : class => new(Value is null ? null : convert(Value), Problem);
}

/// <summary>What was read from one datacenter. Each answer can be missing, with a reason.</summary>
public sealed record ObservedDatacenter(string Name)
{
    /// <summary>The leader's Raft address, which is empty without a leader. A problem if no server answers.</summary>
    public required Observation<string> Leader { get; init; }

    public required Observation<IReadOnlyList<Member>> Members { get; init; }

    public required Observation<IReadOnlyList<RaftPeer>> RaftPeers { get; init; }

    /// <summary>The agent at the given address, if it is in this datacenter, and then the Raft peers.</summary>
    public required IReadOnlyList<ObservedAgent> Agents { get; init; }

    public required Observation<AutopilotHealth> Autopilot { get; init; }

    public required Observation<IReadOnlyList<CatalogNode>> Nodes { get; init; }

    public required Observation<IReadOnlyList<string>> Services { get; init; }

    public required Observation<IReadOnlyList<ObservedCheck>> CriticalChecks { get; init; }

    /// <summary>The passing checks of services on nodes that are neither members nor orchestrated.</summary>
    public required Observation<IReadOnlyList<ObservedCheck>> AgentlessChecks { get; init; }

    /// <summary>Where the catalog's nodes differ from the members.</summary>
    public required Observation<IReadOnlyList<Mismatch>> Mismatches { get; init; }

    /// <summary>The followers that autopilot calls healthy, but that didn't reach an index of the leader.</summary>
    public required Observation<IReadOnlyList<string>> StalledServers { get; init; }

    /// <summary>The live members whose network coordinate stays at zero. Null in an older saved file.</summary>
    public Observation<IReadOnlyList<string>>? MembersAtOrigin { get; init; }

    /// <summary>The service instances that several nodes have. Null in an older saved file.</summary>
    public Observation<IReadOnlyList<SharedInstance>>? SharedInstances { get; init; }

    /// <summary>The ACL tokens. In a secondary datacenter, only its local tokens.</summary>
    public required Observation<TokenList> Tokens { get; init; }

    /// <summary>Those of <see cref="Tokens"/> that can write ACLs. With a problem too, there can be more.</summary>
    public required Observation<IReadOnlyList<PrivilegedToken>> PrivilegedTokens { get; init; }

    /// <summary>The auth methods of the type jwt.</summary>
    public required Observation<IReadOnlyList<ObservedAuthMethod>> AuthMethods { get; init; }

    public required Observation<IReadOnlyList<Grant>> AnonymousGrants { get; init; }

    public required Observation<AclReplication> Replication { get; init; }

    /// <summary>The active root and its signing intermediate, if it has one.</summary>
    public required Observation<IReadOnlyList<Certificate>> MeshCertificates { get; init; }

    public required Observation<IReadOnlyList<ObservedIntention>> Intentions { get; init; }

    public required Observation<IReadOnlyList<Peering>> Peerings { get; init; }

    /// <summary>Creates a datacenter that has the same problem in all answers but the leader.</summary>
    public static ObservedDatacenter CreateUnknown(string name, Observation<string> leader, string problem) =>
        new(name)
        {
            Leader = leader,
            Members = new(Problem: problem),
            RaftPeers = new(Problem: problem),
            Agents = [],
            Autopilot = new(Problem: problem),
            Nodes = new(Problem: problem),
            Services = new(Problem: problem),
            CriticalChecks = new(Problem: problem),
            AgentlessChecks = new(Problem: problem),
            Mismatches = new(Problem: problem),
            StalledServers = new(Problem: problem),
            MembersAtOrigin = new(Problem: problem),
            SharedInstances = new(Problem: problem),
            Tokens = new(Problem: problem),
            PrivilegedTokens = new(Problem: problem),
            AuthMethods = new(Problem: problem),
            AnonymousGrants = new(Problem: problem),
            Replication = new(Problem: problem),
            MeshCertificates = new(Problem: problem),
            Intentions = new(Problem: problem),
            Peerings = new(Problem: problem),
        };
}

/// <summary>A service that has the same own address and port on several nodes.</summary>
/// <param name="Nodes">At least two, in ordinal order.</param>
public sealed record SharedInstance(string Service, IReadOnlyList<string> Nodes);

/// <summary>A difference between the catalog and an agent that lasted longer than a sync takes.</summary>
/// <param name="Name">Of a node, or the ID of a service or check.</param>
public sealed record Mismatch(MismatchKind Kind, string Name);

/// <summary>How the catalog differs from what an agent has registered.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MismatchKind>))]
public enum MismatchKind
{
    /// <summary>A live member that has never written its node.</summary>
    NeverSynced,

    /// <summary>A node that an agent has written, which is no longer a member.</summary>
    AgentGone,

    /// <summary>A service or check that only its agent has.</summary>
    NotInCatalog,

    /// <summary>A service or check that its agent no longer has.</summary>
    OnlyInCatalog,

    /// <summary>A check with another status in the catalog, or a service with another address or port.</summary>
    Outdated,
}

/// <summary>A token with far-reaching rights, without its secret.</summary>
/// <param name="Description">Empty if it has none, or if it seems to contain a secret.</param>
/// <param name="WritesAllKeys">False for a token with a purpose such as snapshots or replication.</param>
public sealed record PrivilegedToken(string AccessorId, string Description, bool WritesAllKeys);

/// <summary>An auth method, with the claims that it maps.</summary>
/// <param name="Claims">The claims of a JWT that it maps.</param>
public sealed record ObservedAuthMethod(string Name, bool TokensExpire, IReadOnlyList<string> Claims);

/// <summary>What only an agent itself can tell.</summary>
public sealed record ObservedAgent(string Name, bool IsServer)
{
    public required Observation<AgentSettings> Settings { get; init; }

    /// <summary>The rights of its default token. Empty if it has none.</summary>
    public required Observation<IReadOnlyList<Grant>> DefaultGrants { get; init; }

    /// <summary>
    /// That of the RPC port and those of its CAs, and the same for HTTPS if the agent was asked there.
    /// </summary>
    public required Observation<IReadOnlyList<Certificate>> Certificates { get; init; }

    /// <summary>Where its services and checks differ from the catalog.</summary>
    public required Observation<IReadOnlyList<Mismatch>> Mismatches { get; init; }

    public required Observation<ServerGauges> Gauges { get; init; }

    /// <summary>The root file system of a server. Consul reports no other one (agent/debug/host.go).</summary>
    public required Observation<DiskUsage> Disk { get; init; }

    /// <summary>What this server lacks or has older than another, such as <c>service-defaults/web</c>.</summary>
    /// <remarks>Null for a client, and for the only server.</remarks>
    public Observation<IReadOnlyList<string>>? MissingData { get; init; }
}

/// <summary>A server's metrics about the size of its data. Null stands for a missing metric.</summary>
/// <param name="Keys">Null if the server doesn't report it.</param>
/// <param name="FreeRaftLogBytes">The free pages of <c>raft.db</c>. Null if the server doesn't report them.</param>
public sealed record ServerGauges(double? Keys = null, double? FreeRaftLogBytes = null);

/// <summary>The subject and lifetime of an X.509 certificate.</summary>
/// <param name="Subject">The common name.</param>
public sealed record Certificate(string Subject, bool IsCa, DateTimeOffset NotBefore, DateTimeOffset NotAfter);

/// <summary>The tokens of a datacenter. Tokens from logins are only counted.</summary>
/// <param name="Created">The tokens that no login created.</param>
/// <param name="LoginsWithoutExpiry">The number of tokens that never expire, by the name of their auth method.</param>
/// <param name="HasManagedDnsToken">Whether ConsulGen has given agents a token for DNS.</param>
public sealed record TokenList(
    IReadOnlyList<ObservedToken> Created,
    IReadOnlyDictionary<string, int> LoginsWithoutExpiry,
    bool HasManagedDnsToken = false
);
