namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 1188 and 9577.</remarks>
internal sealed class OrphanedServices : AuditCheck
{
    private const int MinCount = 5;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.CriticalChecks) is not { } critical || run.Read(datacenter.Nodes) is not { } nodes)
            return;
        // Nodes of an orchestrator are left out, because a critical instance there is only a pod that isn't ready.
        var orchestrated = nodes.Where(n => n.IsOrchestrated).Select(n => n.Node).ToHashSet();
        var instances = critical
            .Where(c => c.ServiceId.Length > 0 && !orchestrated.Contains(c.Node))
            .DistinctBy(c => (c.Node, c.ServiceId))
            .ToList();
        run.Report(
            $"Nodes have {MinCount} or more critical instances of one service, probably of workloads that have ended.",
            "Deregister them on their agents, and set `deregister_critical_service_after` in their checks.",
            "services",
            instances
                .CountBy(c => (c.Node, c.ServiceName))
                .Where(c => c.Value >= MinCount)
                .Select(c => c.Key.ServiceName)
        );
        if (run.Read(datacenter.Members) is not { } members)
            return;
        var owned = members.Select(m => m.Name).Concat(nodes.Where(n => n.IsExternal).Select(n => n.Node));
        run.Report(
            "Nodes without an agent have critical services. Nothing updates or removes them.",
            "Remove them through `/v1/catalog/deregister`, or mark them with the node meta `external-node: true`.",
            "nodes",
            instances.Select(c => c.Node).Except(owned)
        );
    }
}
