using static ConsulGen.Lint.LintRule;

namespace ConsulGen.Lint;

/// <summary>The part of key-without-effect that checks configuration entries.</summary>
internal static class IgnoredEntryKeys
{
    public static void Check(Topology topology, List<WrittenEntry> entries, EntrySet written, Report report)
    {
        foreach (var entry in entries)
            CheckEntry(entry.Agent, entry.Fields, written, report);
        CheckEntriesWithoutProxies(topology, EntrySet.FromTopology(topology), report);
    }

    private static void CheckEntry(Agent agent, EntryFields entry, EntrySet set, Report report)
    {
        switch (entry.Kind)
        {
            case "proxy-defaults":
                CheckGatewayMode(agent, entry, report);
                CheckAccessLogs(agent, entry, report);
                break;
            case "service-defaults":
                CheckGatewayMode(agent, entry, report);
                CheckProtocol(agent, entry, report);
                break;
            case "service-router":
                foreach (var route in entry.Items("routes"))
                    CheckRetries(agent, route.In("destination"), report);
                break;
            case "service-resolver" when set.ProtocolOf(entry.Text("name")) == "tcp":
                CheckTcpResolver(agent, entry, report);
                break;
            case "service-resolver" when DiscoveryChain.IsHttp(set.ProtocolOf(entry.Text("name")) ?? ""):
                CheckHashing(agent, entry.In("load_balancer"), report);
                break;
            case "terminating-gateway":
                foreach (var service in entry.Items("services"))
                    CheckServerName(agent, service, report);
                break;
            case "exported-services":
                CheckExports(agent, entry, report);
                break;
        }
    }

    /// <summary>Servers accept any mode in an entry (tried with 1.8.4 to 1.21.4).</summary>
    private static void CheckGatewayMode(Agent agent, EntryFields entry, Report report)
    {
        if (entry.In("mesh_gateway").Text("mode") is not ("" or "none" or "local" or "remote") and var mode)
            report(
                agent.PlaceOf(entry.In("mesh_gateway")["mode"]),
                $"Proxies use no mesh gateway, because they don't know the mode `{TruncatedText.Truncate(mode)}`.",
                "Use local, remote or none."
            );
    }

    /// <remarks>agent/xds/accesslogs/accesslogs.go.</remarks>
    private static void CheckAccessLogs(Agent agent, EntryFields defaults, Report report)
    {
        if (defaults.Has("access_logs") && defaults.In("access_logs")["enabled"] is null)
            report(
                agent.PlaceOf(defaults["access_logs"]),
                "Proxies write no access logs, because they are off by default.",
                "Add `enabled: true`."
            );
    }

    /// <summary>Later releases reject the entry.</summary>
    private static void CheckProtocol(Agent agent, EntryFields entry, Report report)
    {
        if (
            !agent.Version.Has(Feature.ServiceProtocolsChecked)
            && DiscoveryChain.FindProtocolProblem(entry.Text("protocol")) is var (message, help)
        )
            report(agent.PlaceOf(entry["protocol"]), message, help);
    }

    /// <remarks>agent/xds/routes.go, <c>getRetryPolicyForDestination</c>.</remarks>
    private static void CheckRetries(Agent agent, EntryFields destination, Report report)
    {
        if (
            destination.Has("num_retries")
            && destination.Count("retry_on", "retry_on_connect_failure", "retry_on_status_codes") == 0
        )
            report(
                agent.PlaceOf(destination["num_retries"]),
                "`num_retries` has no effect, because this route doesn't say which failures to retry.",
                "Set `retry_on_connect_failure: true` or `retry_on_status_codes`."
            );
    }

    /// <remarks>agent/xds/routes.go applies hash policies to HTTP routes, which TCP services don't have.</remarks>
    private static void CheckTcpResolver(Agent agent, EntryFields resolver, Report report)
    {
        var name = TruncatedText.Truncate(resolver.Text("name"));
        if (resolver.Has("request_timeout"))
            report(
                agent.PlaceOf(resolver["request_timeout"]),
                $"`request_timeout` has no effect, because {name} has the protocol tcp.",
                $"If {name} uses HTTP, set `protocol: http` in its service-defaults."
            );
        foreach (var policy in resolver.In("load_balancer").Items("hash_policies").Where(p => p.Has("field")))
            report(
                agent.PlaceOf(policy["field"]),
                $"This hash policy has no effect, because {name} has the protocol tcp.",
                $"If {name} uses HTTP, set `protocol: http` in its service-defaults."
            );
    }

    /// <summary>Envoy chooses a random instance for a request without a hash.</summary>
    private static void CheckHashing(Agent agent, EntryFields balancer, Report report)
    {
        if (balancer.Text("policy") is "ring_hash" or "maglev" && !balancer.Has("hash_policies"))
            report(
                agent.PlaceOf(balancer["policy"]),
                "Requests don't stick to an instance, because this policy has nothing to hash.",
                "Add `hash_policies`, such as `[{ field: header, field_value: x-user-id }]`."
            );
    }

    /// <remarks>agent/xds/clusters.go, <c>injectGatewayServiceAddons</c>.</remarks>
    private static void CheckServerName(Agent agent, EntryFields service, Report report)
    {
        if (service.Has("sni") && service.Count("ca_file", "cert_file", "key_file") == 0)
            report(
                agent.PlaceOf(service["sni"]),
                "`sni` has no effect, because the gateway uses TLS only for services with `ca_file`.",
                "Set `ca_file`. If callers use TLS themselves, remove `sni`."
            );
    }

    /// <remarks>agent/consul/state/peering.go; github.com/hashicorp/consul issue 21624.</remarks>
    private static void CheckExports(Agent agent, EntryFields entry, Report report)
    {
        foreach (var service in entry.Items("services"))
            if (service.Text("name") == "consul" && service.Items("consumers").Any(c => c.Has("peer")))
                report(
                    agent.PlaceOf(service["name"]),
                    "This export has no effect, because Consul never exports the service `consul` to peers.",
                    "Register a service with another name on the servers, and export that service."
                );
    }

    /// <summary>Only proxies read these entries. DNS and direct connections don't.</summary>
    private static void CheckEntriesWithoutProxies(Topology topology, EntrySet set, Report report)
    {
        if (topology.Definitions.Any(d => d.Services.Any(DefinitionKeys.IsInMesh)))
            return;
        var entries = set.FindAll("service-intentions", "service-resolver", "service-router", "service-splitter");
        foreach (var entry in entries)
            if (topology.Datacenters.Any(d => MeshServices.Find(topology, d.Name).IsOutside(entry.Text("name"))))
                report(
                    entry.Map.Span,
                    $"This {entry.Kind} entry has no effect, because no service has a proxy. It applies neither to DNS "
                        + $"nor to direct connections.",
                    "Add `connect: { sidecar_service: {} }` to the service and its callers, and call it as an upstream."
                        + (entry.Kind == "service-resolver" ? " For failover in DNS, use a prepared query." : "")
                );
    }
}
