namespace ConsulGen.Plan;

/// <summary>
/// A server that came back as a client stayed in Raft's list of peers: github.com/hashicorp/consul issues 1144, 1153
/// and 6174.
/// </summary>
internal sealed class ServerRoleChanged()
    : RiskRule("server-role-changed", Severity.Warning, "An agent becomes a server, or a server becomes a client")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var demoted = datacenter
                .Agents.Where(a =>
                    datacenter.OldServer(a) is not null
                    && a.New is { IsServer: false } next
                    && next.Datacenter == datacenter.Name
                )
                .ToList();
            var promoted = datacenter
                .Agents.Where(a =>
                    datacenter.NewServer(a) is not null
                    && a.Old is { IsServer: false } old
                    && old.Datacenter == datacenter.Name
                )
                .ToList();
            if (demoted is [var gone, ..])
                report(
                    Severity.Warning,
                    gone.Agent.Span,
                    $"{string.Join(", ", demoted.Select(a => a.Name))} in {datacenter.Name} will become "
                        + $"{(demoted.Count == 1 ? "a client" : "clients")}. A server that stops without `consul "
                        + "leave` still counts for the quorum.",
                    "Follow the steps of this plan. They remove one server at a time from the cluster, and then start "
                        + "it as a client.",
                    demoted.Select(a => a.Name)
                );
            if (promoted is [var come, ..])
                report(
                    Severity.Warning,
                    come.Agent.Span,
                    $"{string.Join(", ", promoted.Select(a => a.Name))} in {datacenter.Name} will become "
                        + $"{(promoted.Count == 1 ? "a server" : "servers")}. If a host was a server before, its old "
                        + $"`raft` directory has an outdated list of servers, and it may fail to join.",
                    "Before a host starts as a server, move any old `raft` directory out of its `data_dir`.",
                    promoted.Select(a => a.Name)
                );
        }
    }
}
