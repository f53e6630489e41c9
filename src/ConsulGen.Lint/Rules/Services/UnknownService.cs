using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul accepts any name (run with 1.7.3 to 2.1.0-dev).</remarks>
internal sealed class UnknownService : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var references = NameReference.FindServices(topology).ToList();
        if (references.Count == 0)
            return;
        CheckSpelling(topology, references, report);

        // Consul never exports the service `consul`: agent/consul/state/peering.go.
        foreach (var (name, owner, _) in references)
            if (owner.Kind == "exported-services" && name.Text == Catalog.ServerService)
                report(
                    name.Span,
                    "Consul accepts this entry, but never exports the service `consul`.",
                    "Remove it. To let peers find your servers, register them under another name.",
                    condition: "consul"
                );
    }

    /// <summary>
    /// Reports unknown names only if all of them look like typos of known ones. Any other unknown name shows that
    /// applications register themselves, and then every name can be right.
    /// </summary>
    private static void CheckSpelling(Topology topology, List<NameReference> references, Report report)
    {
        var catalog = topology.Effects.Catalog;
        // A resolver or a router can define a service without instances.
        HashSet<string> known = [.. catalog.Names, .. topology.AllConfigEntries.Select(e => e.Name), "*", ""];
        // Names in look-ups are left out, because lookup-finds-nothing and undeclared-service report them.
        var lookedUp = topology.Effects.Lookups.Select(lookup => lookup.Answer.Service).ToHashSet();
        var unknown = references.Where(r => !known.Contains(r.Name.Text)).DistinctBy(r => r.Name.Span).ToList();
        if (unknown.TrueForAll(r => Suggestion.IsSure(r.Name.Text, Suggestion.For(r.Name.Text, known), known)))
            foreach (var (name, owner, _) in unknown.Where(reference => !lookedUp.Contains(reference.Name.Text)))
                report(
                    name.Span,
                    $"The inventory has no service `{name.Text.Truncate()}`, but {owner} names it.",
                    $"Did you mean `{Suggestion.For(name.Text, known)}`?",
                    condition: "unknown"
                );
    }
}
