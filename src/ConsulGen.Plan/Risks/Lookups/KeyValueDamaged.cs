using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class KeyValueDamaged : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var running = change.Datacenters.SelectMany(datacenter =>
            change.OldOf(datacenter.Name).KvPairs.Where(pair => pair.Datacenter == datacenter.Name)
        );
        var damaged =
            from next in change.New.KvPairs
            join old in running on (next.Datacenter, next.Key) equals (old.Datacenter, old.Key)
            let damage = FindDamage(old, next)
            where damage is not null
            group next by (next.Key, damage.Value);
        foreach (var pairs in damaged)
        {
            var (key, (effect, help)) = pairs.Key;
            var readers = pairs.SelectMany(pair => FindReaders(pair, change.New)).ToList();
            report(
                Severity.Warning,
                pairs.First().Span,
                $"The key `{key.Truncate()}` {effect}.{LookupRisk.DescribeUsers(readers)}",
                help,
                pairs.Select(pair => pair.Datacenter),
                users: [new(UserKind.Key, key), .. readers.Select(reader => reader.User)]
            );
        }
    }

    private static (string Effect, string Help)? FindDamage(KvPair old, KvPair next)
    {
        if (next.IsCreatedOnce)
            return null;
        if (old.IsCreatedOnce)
            return ("loses `once`, so the deployment overwrites its current value", "Keep `once: true`.");
        if (old.Value == next.Value)
            return null;
        if (IsJsonDocument(old.Value) && !IsJsonDocument(next.Value))
            return ("had a value in JSON, but its new value isn't valid JSON", "Correct the value.");
        if (DescribeType(old.Value) is { } type && DescribeType(next.Value) != type)
            return ($"had {type} as its value, but the new one is none", "Check that its readers accept the value.");
        return null;
    }

    /// <summary>Null for other text. That includes a number with a dot, which can be a version.</summary>
    private static string? DescribeType(string text)
    {
        if (bool.TryParse(text, out _))
            return "a Boolean";
        if (long.TryParse(text, CultureInfo.InvariantCulture, out _))
            return "a whole number";
        return GoDuration.Seconds(text) is null ? null : "a duration";
    }

    private static IEnumerable<Lookup> FindReaders(KvPair pair, Topology topology) =>
        from lookup in topology.Effects.Lookups
        where lookup.Target.Kind == TargetKind.Key && lookup.Target.Datacenter == pair.Datacenter
        let name = lookup.Target.Name
        where name == pair.Key || (name.EndsWith('/') && pair.Key.StartsWith(name, StringComparison.Ordinal))
        select lookup;

    /// <summary>A number or a word is JSON too, but its readers don't take it for that.</summary>
    private static bool IsJsonDocument(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
