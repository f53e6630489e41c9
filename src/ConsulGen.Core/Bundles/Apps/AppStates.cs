using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The <c>state</c> of all presets, as the engine's <c>model/apps.py</c> reads and explains it.</summary>
public static class AppStates
{
    public static JsonArray Describe(Topology topology) =>
        new([.. AppPreset.All.Values.Where(p => !p.State.IsEmpty).Select(p => Describe(p, topology))]);

    private static JsonObject Describe(AppPreset preset, Topology topology)
    {
        var instances =
            from agent in topology.Agents
            from app in agent.Apps
            where app.Preset == preset
            let prefix = app.FindStatePrefix(agent)
            where prefix is not ""
            group agent.Name by (agent.Datacenter, Prefix: prefix ?? "") into hosts
            select JsonLines.Map(
                ("datacenter", hosts.Key.Datacenter),
                ("prefix", hosts.Key.Prefix),
                ("hosts", JsonLines.List(hosts))
            );
        var described = new JsonObject { ["instances"] = new JsonArray([.. instances]) };
        foreach (var (key, _, value) in preset.State.Without("prefix").Entries)
            described[key] = value is ScalarValue scalar ? scalar.Text : JsonLines.List(value.Texts());
        return described;
    }
}
