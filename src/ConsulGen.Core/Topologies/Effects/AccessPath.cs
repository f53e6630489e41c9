using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Who can connect through an <see cref="AccessPath"/>, from the fewest callers to the most.</summary>
public enum Audience
{
    /// <summary>The inventory's own agents and load balancers, and Prometheus.</summary>
    Members,

    /// <summary>The callers that an <c>allow</c> lists.</summary>
    Listed,

    /// <summary>Each machine in the datacenter's <c>networks</c>.</summary>
    Networks,

    Anyone,
}

/// <summary>A way from other machines to a port of an agent.</summary>
/// <param name="Port">Consul's name of the agent's port.</param>
/// <param name="Access">What a caller can do without a token.</param>
/// <param name="Span">The setting that opens it. None if it is open by default.</param>
public sealed record AccessPath(Agent Agent, string Port, Audience Audience, AnonymousAccess Access, SourceSpan Span)
{
    /// <summary>The host that callers connect to: the agent itself, or a load balancer.</summary>
    public Host Entrance { get; init; } = Agent;

    /// <summary>The load balancer's port that forwards the connections. Null for other paths.</summary>
    public Listener? Listener { get; init; }

    /// <summary>The site that forwards the requests. Null for other paths.</summary>
    public Site? Site { get; init; }

    public bool IsApi => Port is "http" or "https";

    public bool IsGossip => Port is "serf_lan" or "serf_wan";

    public bool IsGrpc => Port is "grpc" or "grpc_tls";

    /// <summary>Whether the agent's port is one for tokens, and has no TLS.</summary>
    public bool IsPlainText => Port == "http" || (Port == "grpc" && !GrpcPorts.IsEncrypted(Agent));

    /// <summary>Whether callers connect to the agent's own port.</summary>
    public bool IsDirect => Listener is null && Site is null;

    /// <summary>Whether a caller needs a password, a client certificate or the gossip key.</summary>
    public bool NeedsCredentials =>
        this switch
        {
            { Site: { } site } => site.PasswordFile is not null,
            { IsGossip: true } => GossipPhase.FromAgent(Agent).VerifiesIncoming,
            { IsPlainText: true } => false,
            { IsGrpc: true } => Agent.Tls.VerifyIncoming(TlsSettings.Grpc) is not null,
            _ => Agent.Tls.VerifyIncoming(IsApi ? TlsSettings.Https : TlsSettings.Rpc) is not null,
        };

    /// <summary>Whether it lets in callers that the inventory doesn't name, and that prove nothing.</summary>
    public bool AdmitsStrangers => Audience >= Audience.Networks && !NeedsCredentials;

    /// <summary>For a message, such as "port 8300 of server1" or "the site on lb1".</summary>
    public string Describe() =>
        Site is null
            ? FormattableString.Invariant($"port {Listener?.Port ?? Agent.Ports[Port].Number} of {Entrance.Name}")
            : $"the site on {Entrance.Name}";
}
