using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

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
        if (difference.Key == OfRoute)
            return true;
        var old = ListNames(new EntryFields(difference.OldOwner)).ToList();
        var added = ListNames(new EntryFields(difference.NewOwner)).Except(old);
        return !added.Any(TakesFromOtherService)
            && ValueComparison.AreEqual(OmitHosts(difference.Old), OmitHosts(difference.New));

        bool TakesFromOtherService(ServedName name) =>
            old.Exists(other => other.Port == name.Port && other.Service != name.Service && other.Matches(name.Host));
    }

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var difference in change.Differences.Where(one => one.Key is OfIngress or OfRoute))
        {
            if (difference is not { OldOwner: { } old, NewOwner: { } next })
                continue;
            var kept = ListNames(new EntryFields(next)).ToList();
            var lost = ListNames(new EntryFields(old))
                .Where(name => IsLost(name, kept))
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

    /// <summary>If a service leaves its listener, only the names that the author has given it count.</summary>
    private static bool IsLost(ServedName name, List<ServedName> kept)
    {
        var ofListener = kept.FindAll(other => other.Port == name.Port);
        if (ofListener.FindAll(other => other.Service == name.Service) is [_, ..] ofService)
            return !ofService.Exists(other => other.Matches(name.Host));
        return name.Host != NameByDefault(name.Service) && !ofListener.Exists(other => other.Matches(name.Host));
    }

    private static IEnumerable<ServedName> ListNames(EntryFields entry)
    {
        if (entry.Kind == "http-route")
            return from host in entry.Scalars("hostnames").Select(name => name.Text).DefaultIfEmpty("*")
                   select new ServedName("", "", host);
        return from listener in entry.Items("listeners")
               from service in listener.Items("services")
               let name = service.Text("name")
               from host in service.Scalars("hosts").Select(host => host.Text).DefaultIfEmpty(NameByDefault(name))
               select new ServedName(listener.Text("port"), name, host);
    }

    private static string NameByDefault(string service) => $"{service}.ingress.*";

    private static Value? OmitHosts(Value? value) =>
        value switch
        {
            ListValue list => list.With([.. list.Items.Select(item => OmitHosts(item)!)]),
            MapValue map => map.Without("hosts").Select(entry => OmitHosts(entry.Value)!),
            null or ScalarValue or SecretValue or PendingMerge => value,
        };

    /// <summary>A host name with the listener and the service that it leads to. Both are empty in a route.</summary>
    /// <param name="Host">It can start with a star.</param>
    private sealed record ServedName(string Port, string Service, string Host)
    {
        public bool Matches(string name) =>
            Host.StartsWith('*')
                ? name.EndsWith(Host[1..], StringComparison.OrdinalIgnoreCase)
                : name.Equals(Host, StringComparison.OrdinalIgnoreCase);
    }
}
