using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Applies <c>prometheus.alerts</c> to the parsed rules, so it works for a team's template too.</summary>
internal static class TunedAlerts
{
    public static string Write(YamlMapping file, AlertTuning tuning)
    {
        return YamlWriter.Write(ChangeItems((MapValue)ToValue(file), "groups", TuneGroup), GeneratedComment.Text);

        MapValue TuneGroup(MapValue group) => ChangeItems(group, "rules", rule => Tune(rule, tuning));
    }

    private static Value ToValue(YamlNode node) =>
        node switch
        {
            YamlMapping map => MapValue.InOrder(map.Entries.Select(entry => (entry.Key.Text, ToValue(entry.Value)))),
            YamlSequence list => new ListValue([.. list.Items.Select(ToValue)]),
            YamlScalar scalar => ToScalar(scalar),
        };

    private static ScalarValue ToScalar(YamlScalar scalar)
    {
        var (kind, text) = CoreSchema.Resolve(scalar);
        return new ScalarValue(kind, text);
    }

    private static MapValue? Tune(MapValue rule, AlertTuning tuning)
    {
        if (rule.Text("alert") is not { } name)
            return rule;
        if (tuning.IsOff(name))
            return null;
        var changes = MapValue.Empty;
        if (tuning.DurationOf(name) is { } duration)
            changes = changes.With("for", duration);
        if (tuning.LabelsOf(name) is { IsEmpty: false } labels)
            changes = changes.With("labels", labels);
        return ScrapeConfig.AddSettings([.. rule.Entries.Select(entry => (entry.Key, entry.Value))], changes);
    }

    /// <param name="change">Returns null to remove an item.</param>
    private static MapValue ChangeItems(MapValue parent, string key, Func<MapValue, MapValue?> change) =>
        MapValue.InOrder(
            from entry in parent.Entries
            let items = entry.Value.ListItems<MapValue>().Select(change).OfType<Value>()
            select (entry.Key, entry.Key == key ? new ListValue([.. items]) : entry.Value)
        );
}
