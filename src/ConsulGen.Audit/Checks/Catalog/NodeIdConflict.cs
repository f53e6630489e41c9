namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 6897 and 7396.</remarks>
internal sealed class NodeIdConflict : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Members) is not { } members)
            return;
        var alive = members.Where(m => m is { IsAlive: true, Tags.Id.Length: > 0 }).ToList();
        run.Report(
            "Agents have the same node ID. Only one of them is in the catalog.",
            "On each copy, stop the agent, delete `node-id` in `data_dir` and `node_id` in its files, and start it.",
            "agents",
            alive.GroupBy(m => m.Tags.Id).Where(same => same.Count() > 1).SelectMany(same => same).Select(m => m.Name)
        );
        var registered = (run.Read(datacenter.Nodes) ?? [])
            .Where(n => n.Id.Length > 0)
            .ToLookup(n => n.Node, n => n.Id);
        run.Report(
            "The catalog has another node ID for the name of these agents, so they can't register their services.",
            "Give each agent its own name. If the old node is gone, remove it through /v1/catalog/deregister.",
            "agents",
            alive.Where(m => registered[m.Name].Any(id => id != m.Tags.Id)).Select(m => m.Name)
        );
    }
}
