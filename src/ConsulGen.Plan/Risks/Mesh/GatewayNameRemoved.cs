using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports host names for which a gateway no longer sends requests to their service.</summary>
/// <remarks>Read in agent/xds/routes.go of Consul 1.22.7.</remarks>
internal sealed class GatewayNameRemoved : RiskRule
{
    private const string OfIngress = "config_entries.ingress-gateway.listeners";
    private const string OfRoute = "config_entries.http-route.hostnames";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => [OfIngress, OfRoute];

    /// <summary>Judges the listeners of an ingress gateway only if nothing but their names changes.</summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference is not { OldOwner: not null, NewOwner: not null })
            return false;
        return difference.Key == OfRoute
            || ValueComparison.AreEqual(OmitHosts(difference.Old), OmitHosts(difference.New));
    }

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var difference in change.Differences.Where(one => one.Key is OfIngress or OfRoute))
        {
            if (difference is not { OldOwner: { } old, NewOwner: { } next })
                continue;
            var kept = ListNames(new EntryFields(next)).ToLookup(name => name.Place, name => name.Host);
            var lost = ListNames(new EntryFields(old))
                .Where(name => kept.Contains(name.Place) && !kept[name.Place].Any(host => Matches(host, name.Host)))
                .Select(name => name.Host == "*" ? "other names" : $"`{name.Host.Truncate()}`");
            if (!lost.Any())
                continue;
            var gateway = new EntryFields(next);
            report(
                Severity.Warning,
                difference.Span,
                $"The {gateway.Kind} `{gateway.Text("name").Truncate()}` will no longer serve {Sentences.List(lost)}. "
                    + "Such requests get status 404, or reach another service.",
                "Keep each name until no caller uses it.",
                change.New.Datacenters.Select(datacenter => datacenter.Name)
            );
        }
    }

    /// <summary>Each name with the listener and the service that it leads to.</summary>
    private static IEnumerable<(string Place, string Host)> ListNames(EntryFields entry)
    {
        if (entry.Kind == "http-route")
            return entry.Scalars("hostnames").Select(name => name.Text).DefaultIfEmpty("*").Select(host => ("", host));
        return from listener in entry.Items("listeners")
               from service in listener.Items("services")
               let name = service.Text("name")
               from host in service.Scalars("hosts").Select(host => host.Text).DefaultIfEmpty($"{name}.ingress.*")
               select ($"{listener.Text("port")} {name}", host);
    }

    /// <param name="pattern">It can start with a star.</param>
    private static bool Matches(string pattern, string host) =>
        pattern.StartsWith('*')
            ? host.EndsWith(pattern[1..], StringComparison.OrdinalIgnoreCase)
            : host.Equals(pattern, StringComparison.OrdinalIgnoreCase);

    private static Value? OmitHosts(Value? value) =>
        value switch
        {
            ListValue list => list.With([.. list.Items.Select(item => OmitHosts(item)!)]),
            MapValue map => map.Without("hosts").Select(entry => OmitHosts(entry.Value)!),
            _ => value,
        };
}
