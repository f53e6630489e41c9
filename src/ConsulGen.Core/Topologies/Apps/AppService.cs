using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A service that an app registers itself: an item of <c>registers</c> in the app or its preset.</summary>
/// <param name="OfPreset">Can have <c>tags</c>, <c>leader_tags</c> and <c>follower_tags</c>.</param>
/// <param name="OfInventory">Can have more <c>tags</c>, and <c>meta</c>.</param>
internal sealed record AppService(string Name, MapValue OfPreset, MapValue OfInventory)
{
    /// <summary>Whether one instance has other tags than the rest.</summary>
    public bool ElectsLeader => OfPreset["leader_tags"] is not null;

    public static IEnumerable<AppService> FromApp(App app)
    {
        var declared = app.Settings.Map("registers");
        foreach (var (template, tags) in app.Preset.Registers)
        {
            if (template.Render(app.Settings, Escapes.Yaml, null).Text is not { Length: > 0 } name)
                continue;
            yield return new AppService(name, tags, declared.Map(name));
            declared = declared.Without(name);
        }

        foreach (var entry in declared.Entries)
            yield return new AppService(entry.Key, MapValue.Empty, declared.Map(entry.Key));
    }

    /// <summary>The definition of the leader's or a follower's instance, in Consul's keys.</summary>
    public MapValue Define(bool isLeader) => DefineWithTags("tags", isLeader ? "leader_tags" : "follower_tags");

    /// <summary>A definition with each tag that an instance can get.</summary>
    public MapValue DefineForAnyRole() => DefineWithTags("tags", "leader_tags", "follower_tags");

    private MapValue DefineWithTags(params string[] lists)
    {
        var tags = lists.Select(key => OfPreset[key]).Append(OfInventory["tags"]).SelectMany(l => l?.Texts() ?? []);
        return MapValue.Derived(("meta", OfInventory.Map("meta")), ("name", Name), ("tags", ListValue.From(tags)));
    }
}
