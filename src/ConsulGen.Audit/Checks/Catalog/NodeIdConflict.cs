namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 6897 and 7396.</remarks>
internal sealed class NodeIdConflict : AuditCheck
{
    /// <summary>Returns the agents that this check reports. They can't sync because of the conflict.</summary>
    public static IEnumerable<string> ListAffected(ObservedDatacenter datacenter) =>
        FindClones(datacenter.Members.Value ?? [])
            .Concat(FindDisplaced(datacenter.Members.Value ?? [], datacenter.Nodes.Value ?? []));

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Members) is not { } members)
            return;
        run.Report(
            "Agents have the same node ID. Only one of them is in the catalog.",
            "On each copy, stop the agent, delete `node-id` in `data_dir` and `node_id` in its files, and start it.",
            "agents",
            FindClones(members)
        );
        run.Report(
            "The catalog has another node ID for the name of these agents, so they can't register their services.",
            "Give each agent its own name. If the old node is gone, remove it through /v1/catalog/deregister.",
            "agents",
            FindDisplaced(members, run.Read(datacenter.Nodes) ?? [])
        );
    }

    private static IEnumerable<Member> ListAlive(IEnumerable<Member> members) =>
        members.Where(m => m is { IsAlive: true, Tags.Id.Length: > 0 });

    private static IEnumerable<string> FindClones(IEnumerable<Member> members) =>
        ListAlive(members).GroupBy(m => m.Tags.Id, m => m.Name).Where(g => g.Count() > 1).SelectMany(g => g);

    private static IEnumerable<string> FindDisplaced(IEnumerable<Member> members, IEnumerable<CatalogNode> nodes)
    {
        var registered = nodes.Where(n => n.Id.Length > 0).ToLookup(n => n.Node, n => n.Id);
        return ListAlive(members).Where(m => registered[m.Name].Any(id => id != m.Tags.Id)).Select(m => m.Name);
    }
}
