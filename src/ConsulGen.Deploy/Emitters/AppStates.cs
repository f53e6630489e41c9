using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>What the engine must know about apps, as its <c>model/apps.py</c> reads and explains it.</summary>
public static class AppStates
{
    /// <summary>The <c>state</c> of all presets.</summary>
    public static JsonArray Describe(Topology topology) =>
        new([.. AppPreset.All.Values.Where(p => !p.State.IsEmpty).Select(p => Describe(p, topology))]);

    /// <summary>The <c>cache</c> of all presets, and whether the inventory uses each.</summary>
    public static JsonArray DescribeCaches(Topology topology)
    {
        var declared = topology.Agents.SelectMany(agent => agent.Apps).Select(app => app.Preset).ToHashSet();
        var caches =
            from preset in AppPreset.All.Values
            where !preset.Cache.IsEmpty
            select new JsonObject
            {
                ["drain_seconds"] = preset.Cache.Number("drain_seconds"),
                ["meta_key"] = preset.Cache.Text("meta_key"),
                ["reason"] = preset.Cache.Text("reason"),
                ["advice"] = preset.Cache.Text("advice"),
                ["is_declared"] = declared.Contains(preset),
            };
        return new JsonArray([.. caches]);
    }

    /// <summary>The apps that read keys, with their hosts in each datacenter.</summary>
    public static JsonArray DescribeKeyReaders(Topology topology)
    {
        var readers =
            from agent in topology.Agents
            from app in agent.Apps
            where app.ReadsKeys
            group agent.Name by (agent.Datacenter, app.Name) into hosts
            select JsonLines.Map(
                ("datacenter", hosts.Key.Datacenter),
                ("name", hosts.Key.Name),
                ("hosts", JsonLines.List(hosts))
            );
        return new JsonArray([.. readers]);
    }

    private static JsonObject Describe(AppPreset preset, Topology topology)
    {
        var instances =
            from agent in topology.Agents
            from app in agent.Apps
            where app.Preset == preset
            let prefix = app.FindStatePrefix(agent)
            // An empty prefix means that the app keeps its data outside Consul.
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
