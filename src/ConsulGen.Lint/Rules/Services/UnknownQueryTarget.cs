namespace ConsulGen.Lint;

/// <remarks>Consul accepts any name, and skips a datacenter that it doesn't know (run with 1.7.3 to 2.0.4).</remarks>
internal sealed class UnknownQueryTarget()
    : LintRule("unknown-query-target", Severity.Warning, "A prepared query names an unknown service or datacenter")
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.PreparedQueries.IsEmpty)
            return;
        var services = topology
            .AsRegistered()
            .Definitions.SelectMany(defined => defined.Services.Select(s => (defined.Agent.Datacenter, s.Text("name"))))
            .ToLookup(s => s.Datacenter, s => s.Item2 ?? "");
        var hasApps = topology.Agents.Any(a => a.Apps.Any(app => app.Preset != AppPreset.Envoy));
        foreach (var queries in topology.PreparedQueries.GroupBy(q => q.Definition["service"]?.Span))
        {
            var searched = queries.SelectMany(q => CheckFailover(topology, q, report).Append(q.Datacenter)).ToList();
            var known = searched.SelectMany(name => services[name]).Append("consul").ToHashSet();
            if (
                queries.First().Definition["service"] is not ScalarValue service
                || known.Contains(service.Text, StringComparer.OrdinalIgnoreCase)
            )
                continue;
            var close = Suggestion.For(service.Text, known);
            // Apps such as Nomad register services that the inventory doesn't have.
            if (close is not null || !hasApps)
                report(
                    service.Span,
                    $"This query finds nothing, because the inventory has no service "
                        + $"`{TruncatedText.Truncate(service.Text)}` in {HostNames.Short(searched.Distinct())}.",
                    close is null ? "Add the service, or add its datacenter to `failover`." : $"Did you mean `{close}`?"
                );
        }
    }

    /// <summary>Returns the datacenters that the query can fail over to.</summary>
    private static List<string> CheckFailover(Topology topology, PreparedQuery query, Report report)
    {
        var failover = query.Definition.Map("failover");
        List<string> connected = topology.AreSeparate ? [] : [.. topology.Datacenters.Select(d => d.Name)];
        var named = (failover["datacenters"] as ListValue)?.Items.OfType<ScalarValue>().ToList() ?? [];
        foreach (var name in named.Where(n => n.Text != query.Datacenter && !connected.Contains(n.Text)))
            report(
                name.Span,
                $"This query never fails over to `{TruncatedText.Truncate(name.Text)}`, because "
                    + (topology.AreSeparate ? "`federation` is `none`." : "the inventory has no such datacenter."),
                Suggestion.For(name.Text, connected) is { } close ? $"Did you mean `{close}`?" : "Remove it."
            );
        return failover.Number("nearest_n") > 0 ? connected : connected.FindAll(d => named.Exists(n => n.Text == d));
    }
}
