namespace ConsulGen.Plan;

/// <summary>Each reload assigns the automatic ports again, in the order of the service files.</summary>
/// <remarks>github.com/hashicorp/consul issue 11630; run with 1.10.11 and 1.21.4.</remarks>
internal sealed class SidecarPortsMove()
    : RiskRule("sidecar-ports-move", Severity.Warning, "Running sidecars get other ports")
{
    public override void Check(TopologyChange change, Report report)
    {
        if (!change.Old.UsesMesh)
            return;
        var moved =
            from agent in change.Datacenters.SelectMany(d => d.Agents)
            where agent is { Old.Services.Length: > 0, New.Services.Length: > 0 }
            from service in FindMoved(WithAutomaticPort(agent.Old), WithAutomaticPort(agent.New)).Take(1)
            group (agent.Name, service.Definition["connect"]!.Span) by service.Id;
        foreach (var service in moved)
            report(
                Severity.Warning,
                service.First().Span,
                $"The sidecar of {TruncatedText.Truncate(service.Key)} gets another port, because Consul assigns "
                    + $"automatic ports in the order of the service files. Proxies can then fail with \"Address "
                    + $"already in use\".",
                "Set `connect.sidecar_service.port` of each existing service to the port that its sidecar has now. "
                    + "Or restart the proxies of each host after its update.",
                service.Select(s => s.Name)
            );
    }

    private static IEnumerable<Service> FindMoved(List<Service> old, List<Service> next)
    {
        var positions = old.Index().ToLookup(s => s.Item.Id, s => s.Index, StringComparer.Ordinal);
        return next.Where((service, position) => positions[service.Id].Any(p => p != position));
    }

    private static List<Service> WithAutomaticPort(Agent? agent) =>
        [
            .. (agent?.Services ?? [])
                .Where(s => s.Definition.At("connect", "sidecar_service") is MapValue proxy && proxy["port"] is null)
                .OrderBy(s => Slug.Create(s.Id) + ".", StringComparer.Ordinal),
        ];
}
