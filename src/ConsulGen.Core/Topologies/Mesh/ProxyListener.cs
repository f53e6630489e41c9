using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Why a proxy opens a port.</summary>
public enum ListenerPurpose
{
    /// <summary>Callers on other hosts connect to it.</summary>
    Public,

    Upstream,

    /// <summary>The listener accepts the redirected traffic of <c>mode: transparent</c>.</summary>
    Outbound,

    ExposedPath,
    Metrics,
}

/// <summary>A TCP port that a sidecar or gateway opens.</summary>
/// <param name="Bind">Its address. 0.0.0.0 and :: mean all addresses.</param>
/// <param name="Span">The setting that has the port. None if ConsulGen has chosen it.</param>
public sealed record ProxyListener(ListenerPurpose Purpose, string Bind, int Port, SourceSpan Span)
{
    /// <summary>Whether a working proxy can lack it, such as a listener of an API gateway that has no route.</summary>
    public bool IsOptional { get; init; }

    /// <summary>What it forwards connections to, before routers, splitters and resolvers apply.</summary>
    public ImmutableArray<MeshTarget> Targets { get; init; } = [];

    /// <summary>The address and port at which a program on the same host reaches it.</summary>
    public string LocalEndpoint => Address.WithPort(Address.IsAny(Bind) ? "127.0.0.1" : Bind, Port);
}
