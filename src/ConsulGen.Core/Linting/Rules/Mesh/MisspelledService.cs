using ConsulGen.Core.Consul.Datacenters;
using ConsulGen.Core.Consul.Keys;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Linting.Rules.Mesh.Entries;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <summary>
/// Upstreams and configuration entries can name services that other programs register. So it reports nothing if one of
/// the unknown names isn't similar to a service in the inventory.
/// </summary>
internal sealed class MisspelledService()
    : LintRule("misspelled-service", Severity.Warning, "A mesh setting contains a misspelled service name")
{
    public override void Check(Topology topology, Report report)
    {
        var references = References(topology).ToList();
        if (references.Count == 0)
            return;
        var known = new HashSet<string>(Names(topology), StringComparer.OrdinalIgnoreCase);
        var found = new List<(Reference Reference, string Meant)>();
        foreach (var reference in references.Where(r => !known.Contains(r.Name)))
        {
            if (Suggestion.ForTypo(reference.Name, known) is not { } meant)
                return;
            found.Add((reference, meant));
        }

        foreach (var (reference, meant) in found.DistinctBy(f => f.Reference.Place.Span))
            report(
                reference.Place.Span,
                $"{reference.Subject} refers to the service `{TruncatedText.Truncate(reference.Name)}`, which doesn't "
                    + $"exist.",
                $"Did you mean `{meant}`?"
            );
    }

    private static IEnumerable<string> Names(Topology topology)
    {
        foreach (var service in topology.AsRegistered().Definitions.SelectMany(d => d.Services))
            if ((service.Text("name") ?? service.Text("id")) is { } name)
                yield return name;
        // A resolver can create a name that no instance has.
        foreach (var entry in Entries(topology))
            if (entry.Kind is "service-resolver" or "service-router" or "service-splitter" || entry.Has("destination"))
                yield return entry.Text("name");
    }

    private static IEnumerable<Reference> References(Topology topology)
    {
        foreach (var datacenter in topology.Datacenters)
            foreach (var call in MeshServices.Find(topology, datacenter.Name).Calls)
                if (call.Upstream["destination_name"] is ScalarValue { Span.Exists: true } place)
                    yield return new("An upstream of " + TruncatedText.Truncate(call.Caller), place);
        foreach (var entry in Entries(topology))
            foreach (var place in Targets(entry).OfType<ScalarValue>())
                if (place is { Text: not ("" or "*"), Span.Exists: true })
                    yield return new($"This {entry.Kind} entry", place);
    }

    private static IEnumerable<EntryFields> Entries(Topology topology) =>
        WrittenEntry.In(topology).Select(e => e.Fields).Where(e => !EntrySet.IsElsewhere(e));

    private static IEnumerable<Value?> Targets(EntryFields entry) =>
        entry.Kind switch
        {
            "service-intentions" => LocalReferences(entry, "sources", "name").Prepend(entry["name"]),
            "service-splitter" => LocalReferences(entry, "splits", "service"),
            "service-router" => entry
                .Items("routes")
                .Select(r => r.In("destination"))
                .Where(d => !EntrySet.IsElsewhere(d))
                .Select(d => d["service"]),
            "service-resolver" when !EntrySet.IsElsewhere(entry.In("redirect")) => [entry.In("redirect")["service"]],
            "ingress-gateway" => entry.Items("listeners").SelectMany(l => LocalReferences(l, "services", "name")),
            _ => [],
        };

    private static IEnumerable<Value?> LocalReferences(EntryFields entry, string list, string key) =>
        entry.Items(list).Where(i => !EntrySet.IsElsewhere(i)).Select(i => i[key]);

    private readonly record struct Reference(string Subject, ScalarValue Place)
    {
        public string Name => Place.Text;
    }
}
