using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul accepts any name (run with 1.7.3 to 2.0.4).</remarks>
internal sealed class UnknownService : LintRule
{
    private const string OwnService = "consul";

    public override void Check(Topology topology, Report report)
    {
        var references = NameReference.FindServices(topology).ToList();
        if (references.Count == 0)
            return;
        var services = (
            from defined in topology.Definitions
            from service in defined.Services
            select (defined.Agent.Datacenter, Name: service.Text("name") ?? "")
        ).ToLookup(s => s.Datacenter, s => s.Name);
        var inQueries = references.FindAll(reference => reference.Owner.Kind == NameOwner.Query);
        var elsewhere = references.FindAll(reference => reference.Owner.Kind != NameOwner.Query);
        CheckQueries(topology, inQueries, services, report);
        CheckSpelling(topology, elsewhere, [.. services.SelectMany(names => names)], report);
        // agent/consul/state/peering.go skips this name.
        foreach (var (name, owner, _) in elsewhere)
            if (owner.Kind == "exported-services" && name.Text == OwnService)
                report(
                    name.Span,
                    "Consul accepts this entry, but never exports the service `consul`.",
                    "Remove it. To let peers find your servers, register them under another name."
                );
    }

    private static void CheckQueries(
        Topology topology,
        IEnumerable<NameReference> references,
        ILookup<string, string> services,
        Report report
    )
    {
        var showsAll = InventoryScope.ShowsAllServices(topology);
        foreach (var queries in references.GroupBy(r => r.Name.Span))
        {
            var searched = queries.SelectMany(q => FindSearched(topology, q.Owner)).Distinct().ToList();
            var known = searched.SelectMany(name => services[name]).Append(OwnService).ToHashSet();
            var name = queries.First().Name.Text;
            if (known.Contains(name, StringComparer.OrdinalIgnoreCase))
                continue;
            var close = Suggestion.For(name, known);
            if (showsAll || Suggestion.IsSure(name, close, known))
                report(
                    queries.Key,
                    $"This query finds nothing, because the inventory has no service "
                        + $"`{name.Truncate()}` in {HostNames.Short(searched)}.",
                    close is null ? "Add the service, or add its datacenter to `failover`." : $"Did you mean `{close}`?"
                );
        }
    }

    /// <summary>The datacenters of the inventory in which a query looks.</summary>
    private static IEnumerable<string> FindSearched(Topology topology, NameOwner query)
    {
        var failover = new EntryFields(query.Body).In("failover");
        var named = failover.Scalars("datacenters").Select(name => name.Text).ToList();
        var others = topology.Datacenters.Where(d => failover.Has("nearest_n") || named.Contains(d.Name));
        var targets = failover.Items("targets").Select(target => target.Text("peer") + target.Text("datacenter"));
        return [.. topology.AreSeparate ? [] : others.Select(d => d.Name), .. targets, query.Datacenter!];
    }

    /// <summary>
    /// Applications often register themselves. One unknown name that isn't misspelled shows that, and then any name can
    /// be right.
    /// </summary>
    private static void CheckSpelling(
        Topology topology,
        IEnumerable<NameReference> references,
        HashSet<string> known,
        Report report
    )
    {
        // A resolver or a router can define a service without instances.
        known.UnionWith([.. topology.AllConfigEntries.Select(e => e.Name), OwnService, "*", ""]);
        var unknown = references.Where(r => !known.Contains(r.Name.Text)).DistinctBy(r => r.Name.Span).ToList();
        if (unknown.TrueForAll(r => Suggestion.IsSure(r.Name.Text, Suggestion.For(r.Name.Text, known), known)))
            foreach (var (name, owner, _) in unknown)
                report(
                    name.Span,
                    $"The inventory has no service `{name.Text.Truncate()}`, but {owner} names it.",
                    $"Did you mean `{Suggestion.For(name.Text, known)}`?"
                );
    }
}
