using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>See <see cref="MeshSettings"/> and <see cref="MeshServices"/>.</summary>
internal sealed class MeshRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter is not { IsLive: true, Old: { } old, New: { } next })
                continue;
            if (old.Servers.Any(s => s.Mesh.IsOn) && !next.Servers.Any(s => s.Mesh.IsOn))
                Off(datacenter, report);
            else
                ReportLostServices(change, datacenter, report);
        }
    }

    private static void Off(DatacenterChange datacenter, Report report)
    {
        var left = datacenter
            .Agents.Where(a => a is { Old: not null, New: { } next } && next.Mesh.HasServices)
            .ToList();
        if (left.Count == 0)
            return;
        report(
            Severity.Warning,
            datacenter.KeptServers.First().SpanOf("connect"),
            $"{datacenter.Name} will disable the service mesh, but services on {AgentCount.Describe(left, "agent")} "
                + "still use it. Their proxies get no new certificates, and calls will fail.",
            "First remove the services from the mesh, callers before the services that they call. Disable the mesh in "
                + "a later change.",
            left.Select(a => a.Name)
        );
    }

    private static void ReportLostServices(TopologyChange change, DatacenterChange datacenter, Report report)
    {
        var before = MeshServices.Find(change.OldOf(datacenter.Name), datacenter.Name);
        var after = MeshServices.Find(change.New, datacenter.Name);
        foreach (var calls in after.Calls.GroupBy(c => c.Destination, StringComparer.OrdinalIgnoreCase))
        {
            if (
                !after.IsUnreachable(calls.Key)
                || before.IsUnreachable(calls.Key)
                || !before.Calls.Any(c => c.Destination == calls.Key)
            )
                continue;
            var callers = calls.Select(c => c.Caller).Distinct().ToList();
            report(
                Severity.Warning,
                datacenter
                    .Agents.FirstOrDefault(a => a.Old?.Services.Any(s => s.Name == calls.Key) is true)
                    ?.SpanOf("services." + calls.Key)
                    ?? calls.First().Agent.Span,
                $"{calls.Key} in {datacenter.Name} will lose its last mesh proxy. Calls from {callers[0]}"
                    + (callers.Count == 1 ? "" : $" and {Quantity.Format(callers.Count - 1, "other service")}")
                    + " will fail.",
                $"Keep the proxy for now. First change the callers to connect to {calls.Key} directly, and remove "
                    + "their upstreams for it.",
                calls.Select(c => c.Agent.Name)
            );
        }
    }
}
