namespace ConsulGen.Core.Consul;

/// <summary>A port in Consul's <c>ports</c>.</summary>
/// <param name="Standard">The conventional port, which load balancers use.</param>
/// <param name="Default">The agent's default port. 0 means off.</param>
/// <param name="Udp">Whether it uses UDP in addition to TCP.</param>
/// <param name="ServerOnly">Whether only servers open it.</param>
/// <param name="Since">The feature that added the port. Null if all releases have it.</param>
public sealed record PortName(string Name, int Standard, int Default, bool Udp, bool ServerOnly, Feature? Since = null)
{
    /// <summary>
    /// The defaults are the same in all releases from 1.1.0 to 2.0.0 (agent/config/default.go). <c>grpc</c> exists
    /// since 1.3.0 and is off except in -dev mode. <c>grpc_tls</c> exists since 1.14.0 and is on only on servers.
    /// </summary>
    public static readonly ImmutableArray<PortName> All =
    [
        new("server", 8300, 8300, false, true),
        new("serf_lan", 8301, 8301, true, false),
        new("serf_wan", 8302, 8302, true, true),
        new("http", 8500, 8500, false, false),
        new("https", 8501, 0, false, false),
        new("grpc", 8502, 0, false, false, Feature.GrpcPort),
        new("grpc_tls", 8503, 8503, false, false, Feature.GrpcTlsPort),
        new("dns", 8600, 8600, true, false),
    ];

    public bool ExistsIn(ConsulVersion version) => Since?.HoldsFor(version) is not false;

    public static PortName? Find(string name) => All.FirstOrDefault(p => p.Name == name);

    /// <summary>The port that a key sets. Null for another key.</summary>
    public static PortName? At(string path) =>
        path.StartsWith("ports.", StringComparison.Ordinal) ? Find(path["ports.".Length..]) : null;

    /// <summary>The default port of an agent. 0 if it is off.</summary>
    public int DefaultFor(bool server, ConsulVersion version)
    {
        if (!ExistsIn(version) || (ServerOnly && !server))
            return 0;
        return Name == "grpc_tls" && !server ? 0 : Default;
    }
}
