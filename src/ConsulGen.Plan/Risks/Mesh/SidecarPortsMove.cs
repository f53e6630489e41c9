using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Each reload assigns the automatic ports again, in the order of the service files.</summary>
/// <remarks>github.com/hashicorp/consul issue 11630; run with 1.10.11 and 1.21.4.</remarks>
internal sealed class SidecarPortsMove : RiskRule
{
    public override ImmutableArray<string> JudgedKeys =>
        ["agent.ports.sidecar_max_port", "agent.ports.sidecar_min_port"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        if (!change.Old.UsesMesh)
            return;
        CheckEnvoys(change, report);
        var moved =
            from agent in change.Datacenters.SelectMany(d => d.Agents)
            where agent is { Old.Services.Length: > 0, New.Services.Length: > 0 }
            from service in FindMoved(WithAutomaticPort(agent.Old), WithAutomaticPort(agent.New)).Take(1)
            group (agent.Name, service.Definition["connect"]!.Span) by service.Id;
        foreach (var service in moved)
            report(
                Severity.Warning,
                service.First().Span,
                $"The sidecar of {service.Key.Truncate()} gets another port, because Consul assigns "
                    + $"automatic ports in the order of the service files. Proxies can then fail with \"Address "
                    + $"already in use\".",
                "Set `connect.sidecar_service.port` of each existing service to the port that its sidecar has now. "
                    + "Or restart the proxies of each host after its update.",
                service.Select(s => s.Name)
            );
    }

    /// <summary>With <c>envoy</c>, a port moves only if the inventory says so, or if a new proxy takes it.</summary>
    private static void CheckEnvoys(TopologyChange change, Report report)
    {
        var moved =
            from agent in change.Agents
            from old in agent.Old?.Apps ?? []
            where old.Preset == AppPreset.Envoy
            from next in agent.New?.Apps ?? []
            where next.Name == old.Name && next.Settings.Number("admin_port") != old.Settings.Number("admin_port")
            group (agent.Name, next.Span) by (next.Name, Port: old.Settings.Number("port"));
        foreach (var proxy in moved)
            report(
                Severity.Warning,
                proxy.First().Span,
                $"{proxy.Key.Name} gets other ports, so it restarts and drops its connections.",
                $"To avoid that, set its port to {proxy.Key.Port}, and give new proxies ports with other last digits.",
                proxy.Select(p => p.Name)
            );
    }

    private static IEnumerable<Service> FindMoved(List<Service> old, List<Service> next)
    {
        var positions = old.Index().ToLookup(s => s.Item.Id, s => s.Index);
        return next.Where((service, position) => positions[service.Id].Any(p => p != position));
    }

    private static List<Service> WithAutomaticPort(Agent? agent) =>
        [
            .. (agent?.Services ?? [])
                .Where(s => s.Definition.At("connect", "sidecar_service") is MapValue proxy && proxy["port"] is null)
                .OrderBy(s => Slug.Create(s.Id) + ".", StringComparer.Ordinal),
        ];
}
