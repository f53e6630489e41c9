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
        CheckStoppedEnvoys(change, report);
        var moved =
            from pair in ListKeptProxies(change)
            let before = FindAutomaticPosition(pair.Old!)
            let after = FindAutomaticPosition(pair.New!)
            where before >= 0 && after >= 0 && before != after
            group pair.New! by pair.New!.Agent.BundlePath into host
            let first = host.First()
            group (first.Agent.Name, first.Definition["connect"]!.Span) by first.Id;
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

    /// <summary>The unit of an Envoy is named after the ID of its service in <c>services</c>.</summary>
    private static void CheckStoppedEnvoys(TopologyChange change, Report report)
    {
        var stopped =
            from pair in ListKeptProxies(change)
            where HasUnit(pair.Old!.Agent, pair.Old.Id) && pair.New!.Agent.HasEnvoy
            where !HasUnit(pair.New!.Agent, pair.Old!.Id)
            group pair.New! by pair.New!.Name;
        foreach (var instances in stopped)
            report(
                Severity.Warning,
                instances.First().Span,
                $"The running Envoy of `{instances.Key.Truncate()}` stops, and drops its connections.",
                "To avoid that, keep the service in `services`, with its ID.",
                instances.Select(instance => instance.Agent.Name)
            );

        static bool HasUnit(Agent agent, string id) => agent.HasEnvoy && agent.Services.Any(s => s.Id == id);
    }

    private static IEnumerable<Pair<ServiceInstance>> ListKeptProxies(TopologyChange change) =>
        from pair in change.Pairs.Instances
        where pair.Relation == Relation.Same
        where DefinitionKeys.HasProxy(pair.Old!.Definition) && DefinitionKeys.HasProxy(pair.New!.Definition)
        select pair;

    /// <summary>Which of its agent's automatic ports a sidecar gets, from 0. It is -1 for a fixed port.</summary>
    private static int FindAutomaticPosition(ServiceInstance instance)
    {
        var agent = instance.Agent;
        var inMainFile = agent.AllServices.Skip(agent.Services.Length);
        var inOwnFiles = agent.Services.OrderBy(service => Slug.Create(service.Id) + ".", StringComparer.Ordinal);
        return inMainFile.Concat(inOwnFiles).Where(HasAutomaticPort).ToList().FindIndex(s => s.Id == instance.Id);

        static bool HasAutomaticPort(Service service) =>
            service.Definition.At("connect", "sidecar_service") is MapValue proxy && proxy["port"] is null;
    }
}
