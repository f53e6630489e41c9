using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RetryJoinUnreachable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            CheckEmptyLists(datacenter, report);
        foreach (var agent in topology.DistinctConfigs)
            CheckConsulNames(agent, report);
        foreach (var datacenter in topology.Datacenters)
            CheckLoneAgents(datacenter, report);
    }

    private static void CheckLoneAgents(Datacenter datacenter, Report report)
    {
        if (datacenter.Agents.Length < 2 || datacenter.Agents.All(agent => DeclaredJoinList(agent) is null))
            return;
        if (FindConnectedAgents(datacenter) is not { } connected)
            return;
        foreach (var agent in datacenter.Agents)
            if (DeclaredJoinList(agent) is { } list && !connected.Contains(agent))
                report(
                    list.Span,
                    $"This agent never joins {datacenter.Name}. Its `retry_join` lists no other agent of "
                        + $"{datacenter.Name}, and no other agent lists this one.",
                    "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers.",
                    fileHelp: FileHelps.JoinServers,
                    condition: "agent"
                );
    }

    /// <remarks>github.com/ansible-collections/ansible-consul issue 363.</remarks>
    private static void CheckEmptyLists(Datacenter datacenter, Report report)
    {
        if (datacenter.Agents is [var first, _, ..] && datacenter.Agents.All(LanJoins.HasOnlyEmptyList))
            report(
                first.SpanOf(first.RetryJoin),
                $"The agents in the datacenter {datacenter.Name} don't form a cluster, because `retry_join` is empty "
                    + $"on all of them.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers. If you want to run "
                    + "`consul join` yourself instead, write `retry_join: null`.",
                fileHelp: FileHelps.JoinServers,
                condition: "datacenter"
            );
    }

    /// <summary>
    /// Reports a join list with only names in Consul's own domain, if the host's resolver forwards these names to the
    /// agent itself.
    /// </summary>
    private static void CheckConsulNames(Agent agent, Report report)
    {
        if (agent.Resolver?.ToWord() is not { } resolver || DeclaredJoinList(agent) is not { } list)
            return;
        if (list.Items.All(item => JoinEntry.Parse(item) is { } entry && DnsService.IsConsulName(agent, entry.Host)))
            report(
                list.Span,
                $"This agent never joins {agent.Datacenter}. {resolver} asks the agent itself for the names in "
                    + $"`retry_join`, and the agent can answer only after it has joined.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers.",
                fileHelp: FileHelps.JoinServers,
                condition: "consul-dns"
            );
    }

    /// <summary>The list in the inventory. A derived list contains all servers.</summary>
    private static ListValue? DeclaredJoinList(Agent agent) =>
        agent.RetryJoin is { Span.Exists: true, Items.IsEmpty: false } list ? list : null;

    /// <summary>The agents that join another one, or are joined by one. Null if that isn't known.</summary>
    private static HashSet<Agent>? FindConnectedAgents(Datacenter datacenter)
    {
        var connected = new HashSet<Agent>(ReferenceEqualityComparer.Instance);
        var joinTargets = new JoinTargets(datacenter.Addresses, "serf_lan");
        var usesOfList = new Dictionary<List<Agent>, int>(ReferenceEqualityComparer.Instance);
        foreach (var agent in datacenter.Agents)
        {
            if (joinTargets.Find(agent) is not { } targets)
                return null;
            if (targets.Exists(target => !ReferenceEquals(target, agent)))
                connected.Add(agent);
            // Each target is connected, unless it is the joiner itself. The first two users of a list already mark all
            // its targets, so later users skip this step.
            usesOfList[targets] = usesOfList.GetValueOrDefault(targets) + 1;
            if (usesOfList[targets] <= 2)
                connected.UnionWith(targets.Where(target => !ReferenceEquals(target, agent)));
        }

        return connected;
    }
}
