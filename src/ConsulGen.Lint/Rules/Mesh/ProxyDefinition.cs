using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ProxyDefinition : LintRule
{
    private const string StartFailure = "The agent doesn't start";

    public override void Check(Topology topology, Report report)
    {
        // Older releases ignore proxies.
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (
                    (service["connect"] ?? service["kind"]) is not null
                    && defined.Agent.Version.Has(Feature.ConnectInServices)
                )
                    Check(defined.Agent, service, report);
    }

    private static void Check(Agent agent, MapValue service, Report report)
    {
        CheckConnect(agent, service.Map("connect"), Tell);
        if (
            service.Map("connect").Flag("native") is true
            && (service["port"] ?? service["ports"] ?? service["socket_path"] ?? service["kind"]) is null
            && agent.Version.Has(Feature.NativeServicesNeedPort)
        )
            Tell(service["connect"], $"{StartFailure}, because this service has `native`, but no port.", "Set `port`.");
        if (FindUncheckedAddress(service) is { } address)
            Tell(
                address,
                "This sidecar is never healthy, because Consul checks it at another address than its `bind_address`.",
                "Remove `bind_address`, and set the service's `address`. That moves both the listener and its check."
            );
        switch (service.Text("kind"))
        {
            case "connect-proxy":
                CheckProxy(agent, service, Tell);
                break;
            case "mesh-gateway" when agent.Version.Has(Feature.MeshGateways):
            case "ingress-gateway"
            or "terminating-gateway" when agent.Version.Has(Feature.IngressAndTerminatingGateways):
                CheckGateway(service, Tell);
                break;
        }

        void Tell(Value? value, string message, string help) =>
            report(value is { Span.Exists: true } ? value.Span : agent.SpanOfDefinition(service), message, help);
    }

    /// <summary>The default check of a sidecar ignores <c>bind_address</c> (agent/sidecar_service.go).</summary>
    private static ScalarValue? FindUncheckedAddress(MapValue service)
    {
        var sidecar = service.Map("connect").Map("sidecar_service");
        var proxy = sidecar.Map("proxy");
        var checkedAt = sidecar.Text("address") ?? service.Text("address") ?? proxy.Text("local_service_address");
        return proxy.At("config", "bind_address") is ScalarValue { Text: not ("" or "0.0.0.0" or "::") } bound
            && bound.Text != (checkedAt ?? "127.0.0.1")
            && AgentDefinitions.ChecksOf(sidecar).IsEmpty
            ? bound
            : null;
    }

    private delegate void ReportProblem(Value? value, string message, string help);

    private static void CheckConnect(Agent agent, MapValue connect, ReportProblem reportProblem)
    {
        if (connect.Flag("native") == true && connect["proxy"] is MapValue managed)
            reportProblem(
                managed,
                $"{StartFailure}, because this service has both `native` and a managed proxy.",
                "Remove one of them."
            );
        if (connect["sidecar_service"] is not MapValue sidecar)
            return;
        if (DefinitionKeys.IsSet(sidecar, "id"))
            reportProblem(
                sidecar["id"],
                $"{StartFailure}, because this `sidecar_service` has an `id`.",
                "Remove `id`. Consul generates it."
            );
        if (sidecar.At("connect", "sidecar_service") is MapValue nested)
            reportProblem(
                nested,
                $"{StartFailure}, because this `sidecar_service` is inside another `sidecar_service`.",
                "Remove it."
            );
        // The agent accepts these, but servers reject the sidecar. Tested with 1.6.5 and 1.10.11.
        const string Rejected = "Servers reject this sidecar proxy";
        CheckUpstreams(sidecar.Map("proxy"), Rejected, reportProblem);
        CheckPaths(agent, sidecar.Map("proxy"), Rejected, reportProblem);
    }

    private static void CheckProxy(Agent agent, MapValue service, ReportProblem reportProblem)
    {
        var proxy = service.Map("proxy");
        if (!DefinitionKeys.IsSet(proxy, "destination_service_name"))
            reportProblem(
                service["kind"],
                $"{StartFailure}, because this proxy has no destination service.",
                "Set `proxy.destination_service_name`."
            );
        else if (agent.Version.Has(Feature.ProxyForAllRefused) && proxy.Text("destination_service_name") == "*")
            reportProblem(
                proxy["destination_service_name"],
                $"{StartFailure}, because the destination of a proxy must be one service, not the wildcard `*`.",
                "Set `proxy.destination_service_name` to the name of the service."
            );
        if (service["port"] is null or ScalarValue { Text: "0" } && !DefinitionKeys.IsSet(service, "socket_path"))
            reportProblem(service["kind"], $"{StartFailure}, because this proxy has no port.", "Set `port`.");
        if (service.Map("connect").Flag("native") == true)
            reportProblem(
                service["connect"],
                $"{StartFailure}, because a proxy can't have `connect.native`.",
                "Remove `connect.native`."
            );
        CheckUpstreams(proxy, StartFailure, reportProblem);
        CheckPaths(agent, proxy, StartFailure, reportProblem);
    }

    private static void CheckUpstreams(MapValue proxy, string refusal, ReportProblem reportProblem)
    {
        if (proxy["upstreams"] is not ListValue upstreams)
            return;
        var targets = new HashSet<string>();
        var binds = new HashSet<string>();
        foreach (var upstream in upstreams.Items.OfType<MapValue>())
        {
            var name = upstream.Text("destination_name") ?? "";
            var port = upstream.Number("local_bind_port") ?? 0;
            var socket = upstream.Text("local_bind_socket_path") ?? "";
            // The value of a secret is unknown.
            if (name.Length == 0 && upstream["destination_name"] is not SecretValue)
                reportProblem(upstream, $"{refusal}, because an upstream has no target.", "Set `destination_name`.");
            if (port == 0 && socket.Length == 0)
                reportProblem(upstream, $"{refusal}, because an upstream has no port.", "Set `local_bind_port`.");
            else if (port != 0 && socket.Length > 0)
                reportProblem(
                    upstream["local_bind_socket_path"],
                    $"{refusal}, because an upstream has both a port and a socket.",
                    "Remove `local_bind_port` or `local_bind_socket_path`."
                );
            else if (!binds.Add(socket.Length > 0 ? socket : Bind(upstream, port)))
                reportProblem(
                    upstream,
                    $"{refusal}, because two upstreams use "
                        + $"{(socket.Length > 0 ? socket.Truncate() : Bind(upstream, port))}.",
                    $"Use another {(socket.Length > 0 ? "`local_bind_socket_path`" : "`local_bind_port`")} for one of "
                        + $"them."
                );
            if (
                name.Length > 0
                && !targets.Add(
                    string.Join(
                        '\n',
                        (
                            (ImmutableArray<string>)
                                [
                                    "destination_type",
                                    "destination_namespace",
                                    "destination_partition",
                                    "destination_peer",
                                    "datacenter",
                                ]
                        )
                            .Select(k =>
                                k == "destination_type" && !DefinitionKeys.IsSet(upstream, k)
                                    ? "service"
                                    : upstream.Text(k) ?? ""
                            )
                            .Append(name)
                    )
                )
            )
                reportProblem(
                    upstream,
                    $"{refusal}, because two upstreams have the same destination, `{name.Truncate()}`.",
                    "Remove one of them."
                );
            if (
                upstream.Text("local_bind_socket_mode") is { } mode
                && (mode.Length == 0 || !mode.All(c => c is >= '0' and <= '7'))
            )
                reportProblem(
                    upstream["local_bind_socket_mode"],
                    $"{StartFailure}, because {(mode.Length == 0 ? "an empty string" : $"`{mode.Truncate()}`")} in "
                        + $"`local_bind_socket_mode` is not an octal file mode.",
                    "Write a mode such as `\"0700\"`."
                );
        }
    }

    private static string Bind(MapValue upstream, int port) =>
        (DefinitionKeys.IsSet(upstream, "local_bind_address") ? upstream.Text("local_bind_address") : "127.0.0.1")
        + FormattableString.Invariant($":{port}");

    /// <summary>
    /// 1.10.11 accepts a path twice with two listeners. 1.6.5 and 1.8.4 don't. The rule setting-out-of-range checks
    /// ports.
    /// </summary>
    private static void CheckPaths(Agent agent, MapValue proxy, string result, ReportProblem reportProblem)
    {
        if (proxy.At("expose", "paths") is not ListValue exposed || !agent.Version.Has(Feature.ExposedPaths))
            return;
        var paths = new HashSet<string>();
        var listeners = new HashSet<int>();
        foreach (var exposure in exposed.Items.OfType<MapValue>())
        {
            var path = exposure.Text("path") ?? "";
            if (path.Length == 0)
                reportProblem(
                    exposure,
                    $"{result}, because an item of `proxy.expose.paths` has no path.",
                    "Set `path`."
                );
            else if (!paths.Add(path) && !agent.Version.Has(Feature.ExposedPathTwice))
                reportProblem(
                    exposure["path"],
                    $"{result}, because `proxy.expose.paths` has the path `{path.Truncate()}` twice.",
                    "Remove one of them."
                );
            else if (exposure["listener_port"] is null)
                reportProblem(
                    exposure,
                    $"{result}, because an item of `proxy.expose.paths` has no port.",
                    "Set `listener_port`."
                );
            else if (exposure.PositiveNumber("listener_port") is { } listener && !listeners.Add(listener))
                reportProblem(
                    exposure["listener_port"],
                    $"{result}, because two items of `proxy.expose.paths` use port {listener}.",
                    "Use another `listener_port` for one of them."
                );
        }
    }

    private static void CheckGateway(MapValue service, ReportProblem reportProblem)
    {
        var kind = service.Text("kind");
        if (kind != "ingress-gateway" && service["port"] is null or ScalarValue { Text: "0" })
            reportProblem(service["kind"], $"{StartFailure}, because this {kind} has no port.", "Set `port`.");
        if (service.At("connect", "sidecar_service") is { } sidecar)
            reportProblem(sidecar, $"{StartFailure}, because a {kind} can't have a `sidecar_service`.", "Remove it.");
        foreach (
            var key in (ReadOnlySpan<string>)
                [
                    "destination_service_id",
                    "destination_service_name",
                    "local_service_address",
                    "local_service_port",
                    "upstreams",
                ]
        )
            if (
                DefinitionKeys.IsSet(service.Map("proxy"), key)
                && service.Map("proxy")[key] is not ScalarValue { Text: "0" } and { } value
            )
                reportProblem(value, $"{StartFailure}, because a {kind} can't have `proxy.{key}`.", "Remove it.");
    }
}
