namespace ConsulGen.Lint;

/// <remarks>
/// Envoy listens on the sidecar's address, which is the service's by default. Tried with 1.8.4 and 1.10.11.
/// </remarks>
internal sealed class SidecarCheckAddress()
    : MeshRule("sidecar-check-address", Severity.Warning, "Consul checks a sidecar at the wrong address")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            var version = defined.Agent.Version;
            foreach (var service in defined.Services)
                if (service.At("connect", "sidecar_service") is MapValue sidecar)
                    CheckListener(defined.Agent, service, sidecar, report);
            if (!version.Has(Feature.EnvoyConfiguration) || version.Has(Feature.SidecarCheckAtItsAddress))
                continue;
            foreach (var service in defined.Services)
                if (
                    service.At("connect", "sidecar_service") is MapValue sidecar
                    && (Find(sidecar) ?? Find(service)) is { } address
                    && !HasOtherCheck(sidecar)
                )
                    report(
                        address.Span.PlaceOr(defined.Agent),
                        $"The health check for the sidecar of "
                            + $"{TruncatedText.Truncate(DefinitionKeys.IdOf(service)?.Text ?? "a service")} always "
                            + $"fails. The sidecar listens on {address.Text}, but Consul {version} checks 127.0.0.1.",
                        address.Text == defined.Agent.Address
                            ? "Remove `address` from the service. The sidecar then listens on all addresses, including "
                                + "127.0.0.1."
                            : "Set `proxy.config.bind_address: 0.0.0.0` for the sidecar."
                    );
        }
    }

    /// <remarks>agent/sidecar_service.go, <c>sidecarDefaultChecks</c>.</remarks>
    private static void CheckListener(Agent agent, MapValue service, MapValue sidecar, Report report)
    {
        var (proxy, checks) = (sidecar.Map("proxy"), AgentDefinitions.ChecksOf(sidecar));
        foreach (var check in checks)
            if (Uri.TryCreate(check.Text("http"), UriKind.Absolute, out var url) && url.Port == sidecar.Number("port"))
                report(
                    agent.PlaceOf(check["http"]),
                    "This check always fails, because the sidecar's port accepts only mesh certificates.",
                    "Use a `tcp` check for this port, or check the service at its own port."
                );
        if (!checks.IsEmpty || (sidecar["address"] ?? service["address"]) is not null)
            return;
        var local = proxy.Text("local_service_address") ?? "127.0.0.1";
        if (
            proxy.At("config", "bind_address") is ScalarValue { HasPlaceholders: false } bind
            && Address.IsIPv4(bind.Text)
            && !Address.IsAny(bind.Text)
            && bind.Text != local
        )
            report(
                agent.PlaceOf(bind),
                $"The sidecar's health check always fails. The sidecar listens on {bind.Text}, but Consul checks "
                    + $"{TruncatedText.Truncate(local)}.",
                "Remove `bind_address`, or give the sidecar a `tcp` check for this address."
            );
    }

    private static ScalarValue? Find(MapValue definition) =>
        definition["address"] is ScalarValue { HasPlaceholders: false } address
        && Address.IsIP(address.Text)
        && !Address.IsLoopback(address.Text)
        && !Address.IsAny(address.Text)
            ? address
            : null;

    /// <summary>Whether the check has another address, or Envoy listens on another one.</summary>
    private static bool HasOtherCheck(MapValue sidecar) =>
        DefinitionKeys.IsSet(sidecar, "check")
        || DefinitionKeys.IsSet(sidecar, "checks")
        || DefinitionKeys.IsSet(sidecar.Map("proxy"), "local_service_address")
        || DefinitionKeys.IsSet(sidecar.Map("proxy").Map("config"), "bind_address");
}
