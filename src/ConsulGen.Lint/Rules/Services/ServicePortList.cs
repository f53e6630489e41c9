using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Consul's requirements for a service's <c>ports</c>, which exist since 1.22.0. Sources: Consul's documentation of 2.0
/// "service configuration reference"; github.com/hashicorp/consul pull request 22846.
/// </summary>
internal static class ServicePortList
{
    public static void Check(Agent agent, MapValue service, LintRule.Report report)
    {
        if (service["ports"] is not ListValue { Items.IsEmpty: false } list)
            return;
        if (service.Find("port") is { } port && DefinitionKeys.IsSet(service, "port"))
            report(
                port.KeySpan.SpanOr(agent),
                "The agent doesn't start, because this service has both `port` and `ports`.",
                "Remove `port`, and set `default: true` for one of the `ports`.",
                condition: "port-and-ports"
            );
        var proxy = DefinitionKeys.SidecarOf(service)?.Proxy;
        if (proxy is not null && !DefinitionKeys.IsSet(proxy, "local_service_port"))
            report(
                agent.SpanOf(list),
                "The sidecar can't reach this service, because it takes no local port from `ports`.",
                "Set `connect.sidecar_service.proxy.local_service_port` to one of the ports.",
                condition: "sidecar"
            );
        var ports = list.Items.OfType<MapValue>().ToList();
        var allAreMaps = ports.Count == list.Items.Length;
        if (allAreMaps && ports.TrueForAll(p => p["default"] is null or ScalarValue { Text: "false" }))
            report(
                agent.SpanOf(list),
                "The agent doesn't start, because none of the service's ports has `default: true`.",
                "Set `default: true` for one port.",
                condition: "no-default"
            );
        CheckRequiredKeys(agent, ports, report);
        CheckRepeats(agent, ports, report);
    }

    private static void CheckRequiredKeys(Agent agent, List<MapValue> ports, LintRule.Report report)
    {
        foreach (var port in ports)
            foreach (var key in (ReadOnlySpan<string>)["name", "port"])
                if (port[key] is null or ScalarValue { Text: "" or "0" })
                    report(
                        agent.SpanOf(port[key] ?? port),
                        $"The agent doesn't start, because this port has no {(key == "name" ? "name" : "number")}.",
                        $"Set its `{key}`.",
                        condition: "incomplete"
                    );
    }

    private static void CheckRepeats(Agent agent, List<MapValue> ports, LintRule.Report report)
    {
        var names = ports.Select(port => port["name"].AsLiteral()).OfType<ScalarValue>();
        foreach (var repeated in names.GroupBy(name => name.Text).SelectMany(equal => equal.Skip(1)))
            report(
                agent.SpanOf(repeated),
                $"The agent doesn't start, because two ports of this service have the name "
                    + $"`{repeated.Text.Truncate()}`.",
                "Rename one of them.",
                condition: "same-name"
            );
        foreach (var port in ports.Where(port => port.Flag("default") is true).Skip(1))
            report(
                agent.SpanOf(port["default"]),
                "The agent doesn't start, because two ports of this service have `default: true`.",
                "Set it for only one port.",
                condition: "same-number"
            );
    }
}
