using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports changed proxy settings that Envoy reads only when it starts.</summary>
/// <remarks>github.com/hashicorp/consul issue 8582.</remarks>
internal sealed class EnvoyRestartRequired : RiskRule
{
    public override Timing? ManualTask => Timing.After;

    public override void Check(TopologyChange change, Report report)
    {
        var oldDefaults = FindDefaults(change.Old);
        var newDefaults = FindDefaults(change.New);
        var settings =
            from agent in change.Datacenters.SelectMany(d => d.Agents)
            from proxy in FindKeptProxies(agent)
            from key in MeshSettings.EnvoyBootstrapKeys
            let old = proxy.Old[key] ?? oldDefaults[key]
            let next = proxy.New[key] ?? newDefaults[key]
            where !(old?.Texts() ?? []).SequenceEqual(next?.Texts() ?? [])
            group (agent.Name, (next ?? old).Span) by key;
        foreach (var setting in settings)
            report(
                Severity.Info,
                setting.First().Span,
                $"You must restart the proxies to apply the new `{setting.Key}`, because Envoy reads it only when it "
                    + $"starts.",
                "Restart `consul connect envoy` for one proxy at a time.",
                setting.Select(s => s.Name).Distinct()
            );
    }

    private static IEnumerable<(MapValue Old, MapValue New)> FindKeptProxies(AgentChange agent) =>
        from old in agent.Old?.AllServices ?? []
        where DefinitionKeys.HasProxy(old.Definition)
        join next in agent.New?.AllServices ?? [] on old.Id equals next.Id
        where DefinitionKeys.HasProxy(next.Definition)
        select (FindConfig(old.Definition), FindConfig(next.Definition));

    private static MapValue FindConfig(MapValue service) =>
        (service.At("connect", "sidecar_service") as MapValue ?? service).Map("proxy").Map("config");

    private static MapValue FindDefaults(Topology topology) =>
        topology.ConfigEntries.FirstOrDefault(e => e.Kind == "proxy-defaults") is { } entry
            ? new EntryFields(entry.Body).In("config").Map
            : MapValue.Empty;
}
