namespace ConsulGen.Lint;

/// <summary>
/// Upstreams and configuration entries can name services that other programs register. So it reports nothing if one of
/// the unknown names isn't similar to a service in the inventory.
/// </summary>
internal sealed class MisspelledService()
    : MeshRule("misspelled-service", Severity.Warning, "A mesh setting contains a misspelled service name")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var references = References(topology).ToList();
        if (references.Count == 0)
            return;
        var exact = new HashSet<string>(Names(topology), StringComparer.Ordinal);
        var known = new HashSet<string>(exact, StringComparer.OrdinalIgnoreCase);
        var otherNames = FindOtherNames(topology, known);
        foreach (var reference in references.DistinctBy(r => r.Place.Span))
            if (otherNames.TryGetValue(reference.Name, out var other))
                report(
                    reference.Place.Span,
                    $"{reference.Subject} refers to `{TruncatedText.Truncate(reference.Name)}`, which is {other.What}. "
                        + $"The mesh needs the exact name of the service.",
                    $"Write `{TruncatedText.Truncate(other.Name)}`."
                );
            else if (known.TryGetValue(reference.Name, out var name) && !exact.Contains(reference.Name))
                report(
                    reference.Place.Span,
                    $"{reference.Subject} refers to `{TruncatedText.Truncate(reference.Name)}`, but names in mesh "
                        + $"certificates are case-sensitive.",
                    $"Write `{TruncatedText.Truncate(name)}`."
                );
        references.RemoveAll(r => otherNames.ContainsKey(r.Name));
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

    /// <summary>Names that people mistake for the name of a service in the mesh.</summary>
    private static Dictionary<string, (string Name, string What)> FindOtherNames(
        Topology topology,
        HashSet<string> known
    )
    {
        var names = new Dictionary<string, (string, string)>(StringComparer.Ordinal);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                if (DefinitionKeys.SidecarOf(service) is not var (name, _))
                    continue;
                Add(name + "-sidecar-proxy", name, "the name of a sidecar");
                Add($"{name}.service.{DnsService.DomainOf(defined.Agent)}", name, "a DNS name");
                Add(service.Text("id") ?? name, name, "the ID of an instance");
                if (service.Text("kind") == "connect-proxy" && service.Text("name") is { } proxy && proxy != name)
                    names.TryAdd(proxy, (name, "the name of a sidecar"));
            }

        return names;

        void Add(string other, string name, string what)
        {
            if (other != name && !known.Contains(other))
                names.TryAdd(other, (name, what));
        }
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
            "http-route" or "tcp-route" => GatewayLink
                .ServicesOf(entry)
                .Where(s => !EntrySet.IsElsewhere(s))
                .Select(s => s["name"]),
            "service-defaults" when entry.Text("name").EndsWith("-sidecar-proxy", StringComparison.Ordinal) =>
            [
                entry["name"],
            ],
            _ => [],
        };

    private static IEnumerable<Value?> LocalReferences(EntryFields entry, string list, string key) =>
        entry.Items(list).Where(i => !EntrySet.IsElsewhere(i)).Select(i => i[key]);

    private readonly record struct Reference(string Subject, ScalarValue Place)
    {
        public string Name => Place.Text;
    }
}
