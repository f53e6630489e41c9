using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 4629 and 19689.</remarks>
internal sealed class UncheckedServices : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        run.Report(
            "The catalog has nodes whose agents are no longer members. Their services keep their last status forever.",
            "If such an agent still runs, restart it. Otherwise, remove its node through `/v1/catalog/deregister`.",
            "nodes",
            (run.Read(datacenter.Mismatches) ?? []).Where(m => m.Kind == MismatchKind.AgentGone).Select(m => m.Name),
            Severity.Error
        );
        if (run.Read(datacenter.AgentlessChecks) is not [_, ..] checks)
            return;
        if (run.Read(datacenter.Nodes) is not { } nodes || run.Read(datacenter.Services) is not { } services)
            return;
        var external = nodes.Where(n => n.IsExternal).Select(n => n.Node).ToHashSet();
        var hasMonitor = services.Any(name => name.Split('-', '_').Contains("esm"));
        var idle = checks.Where(check => !external.Contains(check.Node) || (!hasMonitor && HasInterval(check)));
        run.Report(
            "Services on nodes without an agent have passing checks, but nothing in Consul runs these checks.",
            "Run consul-esm, and give the nodes the meta `external-node: true`. If another tool updates the checks, "
                + "ignore this finding.",
            "nodes",
            idle.Select(c => c.Node),
            Severity.Warning
        );

        // On an external node, a check without an interval is a status that somebody sets on purpose.
        static bool HasInterval(ObservedCheck check) => check.Definition?.Interval is not (null or "0s");
    }
}
