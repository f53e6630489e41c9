using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports a datacenter that turns off the mesh while services use it. See <see cref="MeshSettings"/>.
/// </summary>
internal sealed class MeshRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["agent.connect.enabled", "envoy"];

    /// <summary>
    /// Leaves a change of <c>envoy</c> unjudged if it ran proxies, because something else must then start them.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key != "envoy" || difference.OldHost is not Agent { HasEnvoy: true, Mesh.HasServices: true };

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter is not { IsLive: true, Old: { } old, New: { } next })
                continue;
            if (old.Servers.Any(s => s.Mesh.IsOn) && !next.Servers.Any(s => s.Mesh.IsOn))
                ReportRemainingServices(datacenter, report);
        }
    }

    private static void ReportRemainingServices(DatacenterChange datacenter, Report report)
    {
        var left = datacenter.Agents.Where(a => a is { Old: not null, New.Mesh.HasServices: true }).ToList();
        if (left.Count == 0)
            return;
        report(
            Severity.Warning,
            datacenter.KeptServers.FirstOrDefault()?.SpanOf("connect") ?? datacenter.New!.Span,
            $"{datacenter.Name} will disable the service mesh, but services on {AgentCount.Describe(left, "agent")} "
                + "still use it. Their proxies get no new certificates, and calls will fail.",
            "First remove the services from the mesh, callers before the services that they call. Disable the mesh in "
                + "a later change.",
            left.Select(a => a.Name)
        );
    }
}
