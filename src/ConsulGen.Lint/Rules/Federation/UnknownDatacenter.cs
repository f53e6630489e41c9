namespace ConsulGen.Lint;

internal sealed class UnknownDatacenter()
    : LintRule("unknown-datacenter", Severity.Warning, "A service or watch uses a datacenter that no server can reach")
{
    public override void Check(Topology topology, Report report)
    {
        var known = topology.Datacenters.Select(d => d.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var places = References(topology).Where(p => p.Text.Length > 0 && !known.Contains(p.Text)).ToList();
        if (places.Count == 0 || CanBeJoinedElsewhere(topology))
            return;
        foreach (var place in places.DistinctBy(p => p.Span))
            report(
                place.Span,
                $"The datacenter `{TruncatedText.Truncate(place.Text)}` isn't in this inventory, and no server joins "
                    + $"it over the WAN. Requests to this datacenter fail.",
                Suggestion.For(place.Text, known.Where(k => HasSameDigits(k, place.Text))) is { } close
                    ? $"Did you mean `{close}`?"
                    : $"Use the name of a datacenter in this inventory, such as `{topology.Datacenters[0].Name}`. Or "
                        + "add the missing one to `datacenters`."
            );
    }

    /// <summary><c>dc1</c> is no misspelling of <c>dc2</c>.</summary>
    private static bool HasSameDigits(string name, string other) =>
        name.Where(char.IsAsciiDigit).SequenceEqual(other.Where(char.IsAsciiDigit));

    /// <summary>Whether servers join others that aren't in the inventory, or if only the hosts know whom.</summary>
    private static bool CanBeJoinedElsewhere(Topology topology) =>
        topology.Datacenters.SelectMany(d => d.Servers).Any(WanJoins.IsJoined)
        && JoinedDatacenters.Find([.. topology.Datacenters]) is null;

    private static IEnumerable<ScalarValue> References(Topology topology) =>
        Values(topology).OfType<ScalarValue>().Where(v => v is { HasPlaceholders: false, Span.Exists: true });

    private static IEnumerable<Value?> Values(Topology topology)
    {
        foreach (var defined in topology.Definitions)
            foreach (var upstream in defined.Services.SelectMany(DefinitionKeys.UpstreamsOf))
                if (!DefinitionKeys.IsSet(upstream, "destination_peer"))
                    yield return upstream["datacenter"];
        foreach (var agent in topology.DistinctAgents)
            foreach (var watch in agent.Watches)
                yield return watch.Datacenter;
        foreach (var entry in WrittenEntry.In(topology).Select(e => e.Fields).Where(e => e.Kind == "service-resolver"))
        {
            yield return entry.In("redirect")["datacenter"];
            foreach (var failover in entry.In("failover").Map.Entries.Select(e => e.Value).OfType<MapValue>())
            {
                var fields = new EntryFields(failover);
                foreach (var name in (fields["datacenters"] as ListValue)?.Items ?? [])
                    yield return name;
                foreach (var target in fields.Items("targets"))
                    yield return target["datacenter"];
            }
        }
    }
}
