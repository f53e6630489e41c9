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
        foreach (
            var datacenter in topology.Datacenters.Where(d =>
                d.Agents.Length > 1 && d.Agents.Any(a => DeclaredJoinList(a) is not null)
            )
        )
            if (Joins.Find(datacenter) is { } joins)
                foreach (var agent in datacenter.Agents)
                    if (DeclaredJoinList(agent) is { } list && joins.IsAlone(agent))
                        report(
                            list.Span,
                            $"This agent never joins {datacenter.Name}. Its `retry_join` lists no other agent of "
                                + $"{datacenter.Name}, and no other agent lists this one.",
                            "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers."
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
                    + "`consul join` yourself instead, write `retry_join: null`."
            );
    }

    /// <summary>Such names work only if the host's resolver asks other agents.</summary>
    private static void CheckConsulNames(Agent agent, Report report)
    {
        if (
            agent.Resolver?.ToWord() is { } resolver
            && DeclaredJoinList(agent) is { } list
            && list.Items.All(i => JoinEntry.Parse(i) is { } entry && DnsService.IsConsulName(agent, entry.Host))
        )
            report(
                list.Span,
                $"This agent never joins {agent.Datacenter}. {resolver} asks the agent itself for the names in "
                    + $"`retry_join`, and the agent can answer only after it has joined.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers."
            );
    }

    /// <summary>The list in the inventory. A derived list contains all servers.</summary>
    private static ListValue? DeclaredJoinList(Agent agent) =>
        agent.RetryJoin is { Span.Exists: true, Items.IsEmpty: false } list ? list : null;

    /// <summary>A join connects both agents, so one of them needs the entry.</summary>
    private sealed class Joins
    {
        private readonly HashSet<Agent> _connected = new(ReferenceEqualityComparer.Instance);

        public bool IsAlone(Agent agent) => !_connected.Contains(agent);

        /// <summary>
        /// Finds which agents join each other. Null if the inventory doesn't show that.
        /// </summary>
        public static Joins? Find(Datacenter datacenter)
        {
            var joins = new Joins();
            var known = new JoinTargets(datacenter.Addresses, "serf_lan");
            var readers = new Dictionary<List<Agent>, int>(ReferenceEqualityComparer.Instance);
            foreach (var agent in datacenter.Agents)
            {
                if (known.Find(agent) is not { } targets)
                    return null;
                if (targets.Exists(t => !ReferenceEquals(t, agent)))
                    joins._connected.Add(agent);
                // For hosts that share a list, two are enough: the second one also joins the first.
                var reader = readers[targets] = readers.GetValueOrDefault(targets) + 1;
                if (reader <= 2)
                    joins._connected.UnionWith(targets.Where(t => !ReferenceEquals(t, agent)));
            }

            return joins;
        }
    }
}
