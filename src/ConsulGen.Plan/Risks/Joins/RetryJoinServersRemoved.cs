using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// An agent that ran before also finds the others with its gossip snapshot, unless it left or lost its data directory
/// (run with 1.6.5 and 1.10.11).
/// </summary>
internal sealed class RetryJoinServersRemoved : DatacenterRisk
{
    private const string Key = "retry_join";

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.primary_gateways",
            "agent.retry_join",
            "agent.retry_join_wan",
            "agent.start_join",
            "agent.start_join_wan",
        ];

    /// <summary>
    /// Judges new entries only if they name hosts of the inventory. A running agent tries an entry only at its next
    /// start, so nothing would show a typo.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        var added = difference.OldHost is null ? [] : difference.AddedTexts;
        var datacenters = change.New.Datacenters;
        return added.All(entry => JoinEntry.Parse(entry) is { } join && datacenters.Any(d => Has(d, join.Host)));

        static bool Has(Datacenter datacenter, string address) =>
            datacenter.Addresses.ContainsKey(address) || datacenter.Servers.Any(server => server.WanAddress == address);
    }

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        if (datacenter is not { Old: { } old, New: { } next })
            return;
        var kept = new HashSet<Agent>(
            datacenter.KeptServers.Select(s => s.New).OfType<Agent>(),
            ReferenceEqualityComparer.Instance
        );
        if (kept.Count == 0)
            return;
        var servers = new HashSet<Agent>(old.Servers, ReferenceEqualityComparer.Instance);
        var before = new JoinTargets(old.Addresses, "serf_lan");
        var after = new JoinTargets(WithRemovedAgents(next.Addresses, old.Addresses), "serf_lan");
        var lost = new List<AgentChange>();
        var single = new List<AgentChange>();
        foreach (var agent in datacenter.Agents)
        {
            if (agent.New is not { } joiner || joiner.Datacenter != datacenter.Name)
                continue;
            if (CountListed(joiner, after, kept) is not { } listed)
                continue;
            var otherServers = kept.Contains(joiner) ? kept.Count - 1 : kept.Count;

            // Two listed servers are enough, because one of them can be down.
            if (listed >= Math.Min(2, otherServers))
                continue;
            // For a new agent, the length of its list is the most that it can have.
            var listedBefore = agent.Old?.Datacenter == datacenter.Name
                ? CountListed(agent.Old, before, servers)
                : joiner.RetryJoin?.Items.Length;
            if (listedBefore is null || listed >= listedBefore)
                continue;
            if (listed == 0)
                lost.Add(agent);
            else
                single.Add(agent);
        }

        var fresh = lost.Where(StartsFresh).ToList();
        var withNewList = datacenter.Agents.Where(a => a.Key(Key) is not null && a.Agent.Datacenter == next.Name);
        lost.AddRange(withNewList.Where(agent => NamesNobody(agent.Agent, next) && !NamedNobody(agent.Old!)));
        ReportList(Severity.Error, fresh, "none", "With an empty `data_dir`, such an agent can't join.");
        ReportList(
            Severity.Warning,
            [.. lost.Except(fresh)],
            "none",
            "If such an agent is reinstalled or leaves the cluster, it can't join again."
        );
        ReportList(Severity.Warning, single, "only one", "While that server is down, an agent can't join.");

        // The old list of an agent that moves here was for another datacenter.
        bool NamedNobody(Agent agent) => agent.Datacenter == old.Name && NamesNobody(agent, old);

        void ReportList(Severity level, List<AgentChange> agents, string listed, string consequence)
        {
            if (agents is not [var first, ..])
                return;
            report(
                level,
                first.Agent.Config[Key] is { Span.Exists: true } list ? list.Span : first.Agent.Span,
                $"`retry_join` of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} lists {listed} of "
                    + $"the servers that remain after the change. {consequence}",
                "Remove `retry_join`, so that ConsulGen lists all servers. Or list the servers that remain: "
                    + $"{string.Join(", ", kept.Select(s => s.Name).Take(3))}{(kept.Count > 3 ? " and others" : "")}.",
                agents.Select(a => a.Name)
            );
        }
    }

    /// <summary>Whether the list has only IP addresses, and none of them belongs to a host of the inventory.</summary>
    private static bool NamesNobody(Agent joiner, Datacenter datacenter)
    {
        if (joiner.RetryJoin is not { Items.IsEmpty: false } list)
            return false;
        return list.Items.All(item => JoinEntry.Parse(item) is { IsLoopback: false } entry && IsUnknownIP(entry.Host));

        bool IsUnknownIP(string host) =>
            Address.IsIP(host)
            && !datacenter.Addresses.ContainsKey(host)
            && !datacenter.LoadBalancers.Any(balancer => balancer.Addresses.Contains(host));
    }

    private static bool StartsFresh(AgentChange agent) =>
        agent.Update >= HostUpdate.Replace || agent is { Update: HostUpdate.Restart, Old.Stop.Leaves: true };

    /// <summary>
    /// How many of the servers the list contains, without the agent itself. Null if an entry can mean any host.
    /// </summary>
    private static int? CountListed(Agent joiner, JoinTargets targets, HashSet<Agent> servers)
    {
        var listed = targets.Find(joiner)?.Where(agent => servers.Contains(agent) && !ReferenceEquals(agent, joiner));
        return listed?.Distinct<Agent>(ReferenceEqualityComparer.Instance).Count();
    }

    /// <summary>Adds the addresses of removed agents, so that they are not taken for unknown hosts.</summary>
    private static Dictionary<string, List<Agent>> WithRemovedAgents(
        IReadOnlyDictionary<string, List<Agent>> next,
        IReadOnlyDictionary<string, List<Agent>> old
    )
    {
        var known = new Dictionary<string, List<Agent>>(next, StringComparer.OrdinalIgnoreCase);
        foreach (var (address, agents) in old)
            known.TryAdd(address, agents);
        return known;
    }
}
