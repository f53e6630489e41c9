namespace ConsulGen.Lint;

/// <remarks>
/// agent/xds/listeners.go and clusters.go: with an HTTP protocol, a sidecar speaks plain HTTP to its service, and
/// HTTP/2 only with <c>http2</c> or <c>grpc</c>. Servers compare only the protocols of configuration entries.
/// </remarks>
internal sealed class ProtocolMismatch()
    : MeshRule("protocol-mismatch", Severity.Warning, "A proxy uses another protocol than its service or its routes")
{
    private static readonly ImmutableDictionary<int, string> TcpPorts = new Dictionary<int, string>
    {
        [1433] = "SQL Server",
        [3306] = "MySQL",
        [5432] = "PostgreSQL",
        [5672] = "AMQP",
        [6379] = "Redis",
        [11211] = "Memcached",
        [27017] = "MongoDB",
    }.ToImmutableDictionary();

    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (DefinitionKeys.SidecarOf(service) is var (name, proxy))
                {
                    if (service["kind"] is null && proxy["local_service_port"] is null)
                        CheckService(defined.Agent, service, name, set.FindSidecarProtocol(name, proxy), report);
                    CheckIntentions(defined.Agent, name, proxy, set, report);
                    foreach (var upstream in DefinitionKeys.UpstreamsOf(service))
                        CheckUpstream(defined.Agent, upstream, set, report);
                }

        foreach (var datacenter in topology.Datacenters)
            CheckWildcards(MeshServices.Find(topology, datacenter.Name), set, report);
    }

    private static void CheckService(Agent agent, MapValue service, string name, Value? written, Report report)
    {
        if (written is not ScalarValue { Text: var protocol } || !DiscoveryChain.IsHttp(protocol))
            return;
        if (service.Number("port") is not { } port || FindEvidence(service, port, protocol) is not var (reason, right))
            return;
        name = TruncatedText.Truncate(name);
        report(
            agent.PlaceOf(written),
            $"Calls to {name} fail, because its sidecar uses the protocol {protocol}, but {reason}.",
            $"Set `protocol: {right}` for {name}, in its service-defaults entry and wherever its proxy sets one."
        );
    }

    private static (string Reason, string Protocol)? FindEvidence(MapValue service, int port, string protocol)
    {
        if (TcpPorts.TryGetValue(port, out var program))
            return (string.Create(CultureInfo.InvariantCulture, $"{port} is the port of {program}"), "tcp");
        var checks = AgentDefinitions.ChecksOf(service);
        if (checks.Any(c => IsAt(c.Text("http"), "https")))
            return ("its check shows that it expects TLS", "tcp");
        // Some servers answer gRPC and HTTP/1.1 on one port.
        return
            protocol == "http"
            && checks.Any(c => IsAt("grpc://" + c.Text("grpc"), "grpc"))
            && !checks.Any(c => IsAt(c.Text("http"), "http"))
            ? ("its check shows that it expects gRPC", "grpc")
            : null;

        bool IsAt(string? target, string scheme) =>
            Uri.TryCreate(target, UriKind.Absolute, out var url) && url.Scheme == scheme && url.Port == port;
    }

    /// <remarks>agent/xds/rbac.go: a TCP listener treats an intention with permissions as <c>deny</c>.</remarks>
    private static void CheckIntentions(Agent agent, string name, MapValue proxy, EntrySet set, Report report)
    {
        if (set.Find("service-intentions", name) is not { } intentions || set.ProtocolOfSidecar(name, proxy) != "tcp")
            return;
        if (
            proxy.At("config", "protocol") is { } protocol
            && intentions.Items("sources").Any(s => s.Has("permissions"))
        )
            report(
                agent.PlaceOf(protocol),
                $"{TruncatedText.Truncate(name)} rejects all callers whose intention has `permissions`, because its "
                    + $"sidecar uses the protocol tcp.",
                "Remove `protocol` here, so that the sidecar uses the protocol of the configuration entries."
            );
        else if (intentions.Has("jwt"))
            report(
                agent.PlaceOf(intentions["jwt"]),
                $"{TruncatedText.Truncate(name)} doesn't check JWTs, because its sidecar uses the protocol tcp.",
                set.ProtocolHelp(name, "http")
            );
    }

    /// <remarks>agent/consul/discoverychain/compile.go, <c>disableAdvancedRoutingFeatures</c>.</remarks>
    private static void CheckUpstream(Agent agent, MapValue upstream, EntrySet set, Report report)
    {
        if (
            upstream.At("config", "protocol") is not ScalarValue protocol
            || upstream.Text("destination_name") is not { } service
            || DefinitionKeys.IsSet(upstream, "destination_peer")
        )
            return;
        var name = TruncatedText.Truncate(service);
        const string Help = "Remove `protocol` here. The upstream then uses the protocol of the configuration entries.";
        if (
            protocol.Text == "tcp"
            && (set.Find("service-router", service) ?? set.Find("service-splitter", service)) is { } entry
        )
            report(
                agent.PlaceOf(protocol),
                $"This upstream ignores the {entry.Kind} entry of {name}, because it uses the protocol tcp.",
                Help
            );
        else if (protocol.Text == "http" && set.ProtocolOf(service) == "grpc")
            report(agent.PlaceOf(protocol), $"gRPC calls to {name} fail, because this upstream uses HTTP/1.1.", Help);
    }

    /// <remarks>agent/consul/state/catalog.go, <c>checkProtocolMatch</c>.</remarks>
    private static void CheckWildcards(MeshServices mesh, EntrySet set, Report report)
    {
        foreach (var entry in set.FindAll("ingress-gateway"))
            foreach (var listener in entry.Items("listeners"))
                if (
                    listener.Text("protocol") is var protocol
                    && DiscoveryChain.IsHttp(protocol)
                    && listener.Items("services").Any(s => s.Text("name") == "*")
                    && set.ProtocolOf("*") is { } usual
                    && usual != protocol
                    && !set.FindAll("service-defaults").Any(d => set.ProtocolOf(d.Text("name")) == protocol)
                    && mesh.FindGateway(entry.Text("name")) is { } agent
                )
                    report(
                        agent.PlaceOf(listener["protocol"]),
                        $"This listener forwards nothing, because `*` includes only services whose configuration "
                            + $"entries set the protocol {protocol}.",
                        $"Set `protocol: {protocol}` in the service-defaults of your services, or in `config` of "
                            + $"proxy-defaults."
                    );
    }
}
