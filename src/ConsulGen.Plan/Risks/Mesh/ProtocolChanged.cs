using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares each service's effective protocol, whichever entry sets it (hashicorp/consul#17475).</summary>
internal sealed class ProtocolChanged : RiskRule
{
    private const string OfService = "config_entries.service-defaults.protocol";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["config_entries.proxy-defaults.config", OfService];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        var services = ListServices(change);
        if (difference.Key == OfService)
        {
            var name = (difference.NewOwner ?? difference.OldOwner)!.Text("name");
            return services.Any(service => service.Name == name);
        }

        var fields = Difference.CompareFields(difference.Old as MapValue, difference.New as MapValue);
        return services.Any() && fields.All(field => field.Key == "protocol");
    }

    public override void Check(TopologyChange change, Report report)
    {
        var changes =
            from service in ListServices(change)
            let before = change.OldOf(service.Datacenter).Effects.FindProtocol(service.Datacenter, service.Name)
            let after = change.Result.Effects.FindProtocol(service.Datacenter, service.Name)
            where NameProtocol(before) != NameProtocol(after)
            group service by (Old: NameProtocol(before), New: NameProtocol(after), (after ?? before)!.Span);
        foreach (var services in changes)
        {
            var (before, after, span) = services.Key;
            var names = Sentences.List(services.Select(service => $"`{service.Name.Truncate()}`"));
            var consequence = after == "tcp"
                ? "They no longer balance single requests, or report metrics about them."
                : "Calls fail unless the service speaks that protocol.";
            report(
                Severity.Warning,
                span,
                $"Proxies will treat {names} as `{after}` instead of `{before}`. {consequence}",
                $"To keep the protocol of a service, give it a `service-defaults` entry with `protocol: {before}`.",
                services.Select(service => service.Datacenter),
                users: services.Select(service => new ConsulUser(UserKind.Service, service.Name))
            );
        }
    }

    private static string NameProtocol(ScalarValue? protocol) => protocol?.Text.Truncate().ToLowerInvariant() ?? "tcp";

    /// <summary>The services that have a sidecar or a caller, before and after the change.</summary>
    private static IEnumerable<MeshService> ListServices(TopologyChange change)
    {
        var withSidecar =
            from pair in change.Pairs.Instances
            where pair is { Old: not null, New.SidecarFor: not null }
            select new MeshService(pair.New!.Agent.Datacenter, pair.New.SidecarFor!);
        var called =
            from lookup in change.Pairs.Lookups
            where lookup.New.Target is { Kind: TargetKind.Mesh, Peer: "" } && lookup.Old?.Target == lookup.New.Target
            select new MeshService(lookup.New.Datacenter, lookup.New.Target.Name);
        return withSidecar.Union(called);
    }

    private sealed record MeshService(string Datacenter, string Name);
}
