namespace ConsulGen.Lint;

/// <remarks>
/// When an agent starts, it reads its services before it knows its own address: agent/agent.go of 1.22.7, run with 2.1.
/// </remarks>
internal sealed class SidecarTargetChanges()
    : MeshRule("sidecar-target-changes", Severity.Warning, "A reload changes where a sidecar finds its service")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            if (
                !agent.Version.Has(Feature.LocalServiceAddressOfFamily)
                || !Address.IsIPv6(agent.Config.Text("bind_addr") ?? "")
            )
                continue;
            foreach (var service in defined.Services)
                if (
                    service.At("connect", "sidecar_service") is MapValue sidecar
                    && !DefinitionKeys.IsSet(sidecar.Map("proxy"), "local_service_address")
                )
                    report(
                        sidecar.Span.PlaceOr(agent),
                        $"The sidecar of {TruncatedText.Truncate(DefinitionKeys.IdOf(service)?.Text ?? "a service")} "
                            + $"connects to its service at 127.0.0.1 after the agent starts, but at ::1 after a "
                            + $"reload. Requests fail if the service listens on only one of them.",
                        "Set `proxy.local_service_address` to the address on which the service listens."
                    );
        }
    }
}
