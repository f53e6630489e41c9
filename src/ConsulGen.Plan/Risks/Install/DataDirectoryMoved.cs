namespace ConsulGen.Plan;

/// <summary>
/// The data directory has Raft's log, the node ID, the gossip keyring and tokens that were set over the API: Consul's
/// documentation "Agent configuration, data_dir", "node_id" and "enable_token_persistence".
/// </summary>
internal sealed class DataDirectoryMoved()
    : RiskRule("data-directory-moved", Severity.Error, "An agent gets another data directory")
{
    public override bool StepsAvoidIt => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter
                .Agents.Where(a => a is { MovesData: true, Old.DataDirectory: not null, New.DataDirectory: not null })
                .ToList();
            var servers = agents.Where(a => datacenter.OldServer(a) is not null).ToList();
            if (servers is [var first, ..])
                report(
                    Severity.Error,
                    first.SpanOf("data_dir"),
                    $"The data directory of {AgentCount.Describe(servers, "servers")} in {datacenter.Name} changes "
                        + $"from {first.Old?.DataDirectory} to {first.New?.DataDirectory}. You must move the data too. "
                        + $"Otherwise, "
                        + (
                            servers.Count == datacenter.Old?.Servers.Length && servers.Count > 1
                                ? "the servers start a new, empty cluster."
                                : "a server starts without its log, ID and keys."
                        ),
                    "One server at a time: stop it, move the directory with its owner and mode, start it, and wait "
                        + $"until it is {AgentCount.DescribeTargetState(servers)}.",
                    servers.Select(a => a.Name)
                );
            var clients = agents.Where(a => datacenter.OldServer(a) is null).ToList();
            if (clients is [var client, ..])
                report(
                    Severity.Warning,
                    client.SpanOf("data_dir"),
                    $"The data directory of {AgentCount.Describe(clients, "clients")} in {datacenter.Name} changes "
                        + $"from {client.Old?.DataDirectory} to {client.New?.DataDirectory}. You must move the data "
                        + $"too. Otherwise, an agent loses its node ID, tokens and services.",
                    "Stop the agent, move the directory with its owner and mode, and start the agent.",
                    clients.Select(a => a.Name)
                );
        }
    }
}
