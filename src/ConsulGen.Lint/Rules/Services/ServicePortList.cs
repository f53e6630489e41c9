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
                "Remove `port`, and set `default: true` for one of the `ports`."
            );
        if (DefinitionKeys.SidecarOf(service) is var (_, proxy) && !DefinitionKeys.IsSet(proxy, "local_service_port"))
            report(
                agent.SpanOf(list),
                "The sidecar can't reach this service, because it takes no local port from `ports`.",
                "Set `connect.sidecar_service.proxy.local_service_port` to one of the ports."
            );
        var entries = list.Items.OfType<MapValue>().ToList();
        if (
            entries.Count == list.Items.Length
            && !entries.Exists(e => e["default"] is not null and not ScalarValue { Text: "false" })
        )
            report(
                agent.SpanOf(list),
                "The agent doesn't start, because none of the service's ports has `default: true`.",
                "Set `default: true` for one port."
            );
        var names = new HashSet<string>();
        var isDefaultGiven = false;
        foreach (var entry in entries)
        {
            foreach (var key in (ReadOnlySpan<string>)["name", "port"])
                if (entry[key] is null or ScalarValue { Text: "" or "0" })
                    report(
                        agent.SpanOf(entry[key] ?? entry),
                        $"The agent doesn't start, because this port has no {(key == "name" ? "name" : "number")}.",
                        $"Set its `{key}`."
                    );
            if (
                entry["name"] is ScalarValue { Text: { Length: > 0 } text, HasPlaceholders: false } name
                && !names.Add(text)
            )
                report(
                    agent.SpanOf(name),
                    $"The agent doesn't start, because two ports of this service have the name `{text.Truncate()}`.",
                    "Rename one of them."
                );
            if (entry.Flag("default") is not true)
                continue;
            if (isDefaultGiven)
                report(
                    agent.SpanOf(entry["default"]),
                    "The agent doesn't start, because two ports of this service have `default: true`.",
                    "Set it for only one port."
                );
            isDefaultGiven = true;
        }
    }
}
