namespace ConsulGen.Plan;

/// <summary>
/// github.com/hashicorp/consul issues 6381 (servers: the leader adds and removes one id in a loop) and 3974 (clients).
/// </summary>
internal sealed class NodeRenamed() : RiskRule("node-renamed", Severity.Warning, "An agent gets another node name")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter.Agents.Where(a => a.Key("node_name") is not null).ToList();
            if (agents is not [var first, ..])
                continue;
            var servers = agents.Count(a => datacenter.OldServer(a) is not null);
            var names =
                agents.Count == 1
                    ? $"{first.Old?.NodeName} in {datacenter.Name} will be renamed to {first.New?.NodeName}"
                    : string.Create(
                        CultureInfo.InvariantCulture,
                        $"{agents.Count} nodes in {datacenter.Name} will be renamed, such as {first.Old?.NodeName} to "
                            + $"{first.New?.NodeName}"
                    );
            report(
                Severity.Warning,
                first.SpanOf("node_name"),
                $"{names}. While the cluster still knows the old name, "
                    + (
                        servers > 0 ? "the leader adds and removes the server in a loop." : "the renamed agent can't "
                            + "join."
                    ),
                (servers > 0 ? "Rename one agent at a time. First run" : "Before you rename an agent, run")
                    + " `consul leave` on it"
                    + (servers > 0 ? $", and `consul force-leave -prune {first.Old?.NodeName}` on another agent" : "")
                    + ". If its ACL token is tied to the old name (a node identity), create a new token.",
                agents.Select(a => a.Name)
            );
        }
    }
}
