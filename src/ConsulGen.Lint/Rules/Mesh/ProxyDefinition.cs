using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ProxyDefinition : LintRule
{
    private const string StartFailure = "The agent doesn't start";

    /// <summary>The keys of <c>proxy</c> that only a sidecar or another <c>connect-proxy</c> can have.</summary>
    private static readonly ImmutableArray<string> KeysOfSidecars =
    [
        "destination_service_id",
        "destination_service_name",
        "local_service_address",
        "local_service_port",
        "upstreams",
    ];

    /// <summary>What Consul compares to find two upstreams with the same destination.</summary>
    private readonly record struct Destination(
        string Name,
        string Type,
        string Namespace,
        string Partition,
        string Peer,
        string Datacenter
    );

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                var usesMesh = service["connect"] is not null || service["kind"] is not null;
                // Older releases ignore proxies.
                if (usesMesh && defined.Agent.Version.Has(Feature.ConnectInServices))
                    Check(defined.Agent, service, report);
            }
    }

    private static void Check(Agent agent, MapValue service, Report report)
    {
        CheckConnect(agent, service.Map("connect"), ReportAt);
        var isNative = service.Map("connect").Flag("native") is true;
        var lacksPort = (service["port"] ?? service["ports"] ?? service["socket_path"] ?? service["kind"]) is null;
        if (isNative && lacksPort && agent.Version.Has(Feature.NativeServicesNeedPort))
            ReportAt(
                service["connect"],
                $"{StartFailure}, because this service has `native`, but no port.",
                "Set `port`."
            );
        if (FindUncheckedAddress(service) is { } address)
            ReportAt(
                address,
                "This sidecar is never healthy, because Consul checks it at another address than its `bind_address`.",
                "Remove `bind_address`, and set the service's `address`. That moves both the listener and its check."
            );
        var proxy = service["proxy"] ?? service.At("connect", "sidecar_service", "proxy");
        var config = agent.Version.Has(Feature.ListsOfMappingsInProxies) ? null : (proxy as MapValue)?["config"];
        if (FindMappings(config) is { } list)
            ReportAt(
                list,
                $"{StartFailure}, because its version crashes on a list of several mappings in a proxy's `config`.",
                $"Upgrade to Consul {Feature.ListsOfMappingsInProxies.Since} or later, or remove the list."
            );
        switch (service.Text("kind"))
        {
            case "connect-proxy":
                CheckProxy(agent, service, ReportAt);
                break;
            case "mesh-gateway" when agent.Version.Has(Feature.MeshGateways):
            case "ingress-gateway"
            or "terminating-gateway" when agent.Version.Has(Feature.IngressAndTerminatingGateways):
                CheckGateway(service, ReportAt);
                break;
        }

        void ReportAt(Value? value, string message, string help) =>
            report(value is { Span.Exists: true } ? value.Span : agent.SpanOfDefinition(service), message, help);
    }

    /// <summary>
    /// Returns a sidecar's <c>bind_address</c> if its default check calls another address. That check ignores
    /// <c>bind_address</c> (agent/sidecar_service.go).
    /// </summary>
    private static ScalarValue? FindUncheckedAddress(MapValue service)
    {
        var sidecar = service.Map("connect").Map("sidecar_service");
        var proxy = sidecar.Map("proxy");
        var checkedAt = sidecar.Text("address") ?? service.Text("address") ?? proxy.Text("local_service_address");
        if (proxy.At("config", "bind_address") is not ScalarValue bound || bound.Text is "" or "0.0.0.0" or "::")
            return null;
        var hasDefaultCheck = AgentDefinitions.ChecksOf(sidecar).IsEmpty;
        return hasDefaultCheck && bound.Text != (checkedAt ?? "127.0.0.1") ? bound : null;
    }

    private delegate void ReportProblem(Value? value, string message, string help);

    private static ListValue? FindMappings(Value? value)
    {
        if (value is ListValue { Items: [MapValue, _, ..] } several)
            return several;
        var inner = value is MapValue map ? map.Entries.Select(entry => entry.Value) : value.ListItems<Value>();
        return inner.Select(FindMappings).FirstOrDefault(found => found is not null);
    }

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
        var destinations = new HashSet<Destination>();
        var listeners = new HashSet<string>();
        foreach (var upstream in upstreams.Items.OfType<MapValue>())
        {
            var name = upstream.Text("destination_name") ?? "";
            // A name from a secret has no text here, but it isn't missing.
            if (name.Length == 0 && upstream["destination_name"] is not SecretValue)
                reportProblem(upstream, $"{refusal}, because an upstream has no target.", "Set `destination_name`.");
            CheckListener(upstream, listeners, refusal, reportProblem);
            var isRepeated = !destinations.Add(DestinationOf(upstream));
            if (isRepeated && name.Length > 0)
                reportProblem(
                    upstream,
                    $"{refusal}, because two upstreams have the same destination, `{name.Truncate()}`.",
                    "Remove one of them."
                );
            CheckSocketMode(upstream, reportProblem);
        }
    }

    private static Destination DestinationOf(MapValue upstream) =>
        new(
            upstream.Text("destination_name") ?? "",
            DefinitionKeys.IsSet(upstream, "destination_type") ? upstream.Text("destination_type") ?? "" : "service",
            upstream.Text("destination_namespace") ?? "",
            upstream.Text("destination_partition") ?? "",
            upstream.Text("destination_peer") ?? "",
            upstream.Text("datacenter") ?? ""
        );

    /// <param name="taken">The sockets and addresses of the earlier upstreams. It gets that of this one.</param>
    private static void CheckListener(
        MapValue upstream,
        HashSet<string> taken,
        string refusal,
        ReportProblem reportProblem
    )
    {
        var port = upstream.Number("local_bind_port") ?? 0;
        var socket = upstream.Text("local_bind_socket_path") ?? "";
        var hasSocket = socket.Length > 0;
        if (port == 0 && !hasSocket)
        {
            reportProblem(upstream, $"{refusal}, because an upstream has no port.", "Set `local_bind_port`.");
            return;
        }

        if (port != 0 && hasSocket)
        {
            reportProblem(
                upstream["local_bind_socket_path"],
                $"{refusal}, because an upstream has both a port and a socket.",
                "Remove `local_bind_port` or `local_bind_socket_path`."
            );
            return;
        }

        var listener = hasSocket ? socket : Bind(upstream, port);
        var isRepeated = !taken.Add(listener);
        if (isRepeated)
            reportProblem(
                upstream,
                $"{refusal}, because two upstreams use {(hasSocket ? socket.Truncate() : listener)}.",
                $"Use another `{(hasSocket ? "local_bind_socket_path" : "local_bind_port")}` for one of them."
            );
    }

    private static void CheckSocketMode(MapValue upstream, ReportProblem reportProblem)
    {
        if (upstream.Text("local_bind_socket_mode") is not { } mode)
            return;
        var isOctal = mode.Length > 0 && mode.All(c => c is >= '0' and <= '7');
        if (isOctal)
            return;
        var shown = mode.Length == 0 ? "an empty string" : $"`{mode.Truncate()}`";
        reportProblem(
            upstream["local_bind_socket_mode"],
            $"{StartFailure}, because {shown} in `local_bind_socket_mode` is not an octal file mode.",
            "Write a mode such as `\"0700\"`."
        );
    }

    private static string Bind(MapValue upstream, int port) =>
        (DefinitionKeys.IsSet(upstream, "local_bind_address") ? upstream.Text("local_bind_address") : "127.0.0.1")
        + FormattableString.Invariant($":{port}");

    /// <summary>
    /// Checks <c>proxy.expose.paths</c>. 1.10.11 accepts a path twice with two listeners, but 1.6.5 and 1.8.4 don't.
    /// The rule setting-out-of-range checks the range of ports.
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
            var repeatsPath = !paths.Add(path);
            if (path.Length == 0)
                reportProblem(
                    exposure,
                    $"{result}, because an item of `proxy.expose.paths` has no path.",
                    "Set `path`."
                );
            else if (repeatsPath && !agent.Version.Has(Feature.ExposedPathTwice))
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
            else if (exposure.PositiveNumber("listener_port") is { } listener)
            {
                var repeatsListener = !listeners.Add(listener);
                if (repeatsListener)
                    reportProblem(
                        exposure["listener_port"],
                        $"{result}, because two items of `proxy.expose.paths` use port {listener}.",
                        "Use another `listener_port` for one of them."
                    );
            }
        }
    }

    private static void CheckGateway(MapValue service, ReportProblem reportProblem)
    {
        var kind = service.Text("kind");
        if (kind != "ingress-gateway" && service["port"] is null or ScalarValue { Text: "0" })
            reportProblem(service["kind"], $"{StartFailure}, because this {kind} has no port.", "Set `port`.");
        if (service.At("connect", "sidecar_service") is { } sidecar)
            reportProblem(sidecar, $"{StartFailure}, because a {kind} can't have a `sidecar_service`.", "Remove it.");
        var proxy = service.Map("proxy");
        foreach (var key in KeysOfSidecars)
            if (DefinitionKeys.IsSet(proxy, key) && proxy[key] is not ScalarValue { Text: "0" })
                reportProblem(proxy[key], $"{StartFailure}, because a {kind} can't have `proxy.{key}`.", "Remove it.");
    }
}
