using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>patroni/dcs/consul.py of Patroni 3.0.2, <c>service_name_from_scope_name</c>.</remarks>
internal sealed class ServiceRegisteredTwice : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var apps = datacenter
            .Agents.SelectMany(a => a.Apps)
            .Where(app => app.Preset.Name == "patroni" && app.Settings.Text("register_service") == "true");
        foreach (var app in apps.DistinctBy(app => (app.Span, app.Settings.Text("scope"))))
        {
            var name = app.Settings.Text("scope")!.ToLowerInvariant().Replace('_', '-').Replace('.', '-');
            if (datacenter.Agents.Any(a => a.Services.Any(s => s.Name == name)))
                report(
                    app.Span,
                    $"Patroni registers the service `{name}` with PostgreSQL's own port, and the inventory has a "
                        + $"service with that name too. Callers get both ports.",
                    $"Set `register_service: false` for {app.Name}, or rename the service."
                );
        }
    }
}
