using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PlaceholderInKey : DeclaredKeyRule
{
    protected override void CheckRest(Topology topology, Report report)
    {
        var services = new HashSet<MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var agent in topology.Agents)
            if (services.Add(agent.DeclaredServices))
                ReportKeys(
                    agent.DeclaredServices,
                    "Use a fixed key for the service, and put the `${…}` placeholder into its `name` or `id`.",
                    report
                );
    }

    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        // If Consul defines the keys, unknown-agent-key reports them.
        if (visit.Key is not { } key)
            return false;
        if (visit.Entry.Value is MapValue map && key.Type == "map<string,object>")
            ReportKeys(map, LiteralKeyHelp, report);
        else if (key.Children.IsEmpty)
            ReportAllKeys(visit.Entry.Value, report);
        return true;
    }

    private const string LiteralKeyHelp =
        "Write the key without `${…}`. If hosts need different keys, set the key on each host.";

    private static void ReportAllKeys(Value value, Report report)
    {
        if (value is ScalarValue)
            return;
        if (value is MapValue map)
            ReportKeys(map, LiteralKeyHelp, report);
        foreach (var inner in (value as MapValue)?.Entries.Select(e => e.Value) ?? value.ListItems<Value>())
            ReportAllKeys(inner, report);
    }

    private static void ReportKeys(MapValue map, string help, Report report)
    {
        foreach (var entry in map.Entries.Where(e => KeyPlaceholder.IsIn(e.Key)))
            report(
                entry.KeySpan,
                $"The key `{entry.Key.Truncate()}` stays as it is written, because ConsulGen replaces "
                    + $"`${{…}}` placeholders only in values, not in keys.",
                help
            );
    }
}
