using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServiceRegisteredTwice : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var services = topology.Datacenters.SelectMany(d => topology.Effects.Catalog.ListServices(d.Name));
        foreach (var instances in services.Where(instances => instances.Any(instance => instance.App is null)))
            foreach (var app in instances.Select(instance => instance.App).OfType<App>().DistinctBy(app => app.Span))
                report(
                    app.Span,
                    $"The app {app.Name} registers the service `{instances.Key.Truncate()}` itself, and the inventory "
                        + $"has a service with that name too. Callers get the instances of both.",
                    app.Settings["register_service"] is null
                        ? "Remove the service from `services`, or rename it."
                        : $"Set `register_service: false` for {app.Name}, or rename the service."
                );
    }
}
