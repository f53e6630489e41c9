namespace ConsulGen.Plan;

/// <summary>
/// The running cluster as the starting point of a plan: the old inventory, corrected by the captured state.
/// </summary>
/// <param name="Topology">The agents that run, with their real releases.</param>
/// <param name="TakenUp">Differences that the plan handles, and the topology with which it starts.</param>
/// <param name="InTheWay">Differences that a plan can't handle, with what to do first.</param>
public sealed record RunningCluster(
    Topology Topology,
    ImmutableArray<Difference> TakenUp,
    ImmutableArray<(Difference Difference, string Help)> InTheWay
)
{
    /// <summary>Has the same parameters as <see cref="DriftCheck.Run"/>.</summary>
    public static RunningCluster Create(
        Topology topology,
        ImmutableArray<LiveMember> members,
        ImmutableArray<ImmutableArray<LivePeer>> rafts,
        ImmutableArray<LiveAgent> agents
    )
    {
        var differences = DriftCheck.Run(topology, members, rafts, agents);
        var byHost = differences.ToLookup(d => (d.Datacenter, d.Node), HostNameComparer.Instance);
        var servers = topology
            .Agents.Where(a => a.IsServer)
            .Select(a => (a.Datacenter, a.NodeName))
            .Concat(members.Where(m => m.IsServer).Select(m => (m.Datacenter, m.Name)))
            .ToHashSet(HostNameComparer.Instance);
        var peers = rafts.SelectMany(p => p).ToList();
        var (taken, inTheWay) = (new List<Difference>(), new List<(Difference, string)>());
        foreach (var difference in differences)
        {
            var host = (difference.Datacenter, difference.Node);
            // An agent is missing if neither gossip nor Raft lists it.
            var isGone =
                byHost[host].Any(d => d.Kind == "member-missing")
                && (!servers.Contains(host) || byHost[host].Any(d => d.Kind == "peer-missing"));
            if (isGone && difference.Kind == "peer-missing")
                continue;
            if (difference.Kind == "member-unknown" && byHost[host].Any(d => d.Kind == "peer-unknown"))
                continue;
            if (
                isGone
                || HelpFor(difference, servers.Contains(host), peers, Asked(difference.Datacenter)) is not { } help
            )
                taken.Add(difference);
            else
                inTheWay.Add((difference, help));
        }

        return new RunningCluster(topology.AsCaptured(Running, IsMissing), [.. taken], [.. inTheWay]);

        // Any running agent can forward a command.
        Agent? Asked(string datacenter) =>
            ConsulCommand.FirstWithApi(
                topology.Agents.Where(a =>
                    HostNameComparer.AreSame(a.Datacenter, datacenter)
                    && !byHost[(a.Datacenter, a.NodeName)]
                        .Any(d => d.Kind is "member-failed" or "member-missing" or "peer-missing")
                )
            );

        bool IsMissing(Agent agent) => byHost[(agent.Datacenter, agent.NodeName)].Any(d => d.Kind == "member-missing");

        Agent Running(Agent agent)
        {
            var difference = byHost[(agent.Datacenter, agent.NodeName)]
                .FirstOrDefault(d => d.Kind == "version-differs");
            return difference is not null && DriftCheck.Running(agent, difference.Live) is { } version
                ? agent with
                {
                    Install = agent.Install with { Version = version },
                }
                : agent;
        }
    }

    /// <summary>Null if a plan can handle the difference.</summary>
    /// <param name="asked">The agent that runs the commands. Null if none runs.</param>
    private static string? HelpFor(Difference difference, bool isServer, List<LivePeer> peers, Agent? asked) =>
        difference.Kind switch
        {
            "version-differs" or "agent-unknown" or "voter-unexpected" => null,
            "member-failed" or "member-unknown" when !isServer => null,
            "member-failed" => $"Start it. {Forget(asked, ["force-leave"], difference.Node)}",
            "member-missing" =>
                $"Start it. {RemovePeer(asked, peers.Find(p => HostNameComparer.AreSame(p.Node, difference.Node)))}",
            "peer-missing" =>
                "Wait until it can vote. If that doesn't happen, restart it with an empty data directory.",
            "not-a-voter" => "Wait until autopilot gives it a vote.",
            "zone-voters-differ" =>
                "Wait until autopilot has corrected it. `consul operator autopilot get-config` shows whether it uses "
                    + "zones.",
            "no-leader" => "First restore the quorum. The bundle's directory recovery/ explains how.",
            "peer-unknown" => "Add it to the old inventory. "
                + RemovePeer(asked, peers.Find(p => p.Address == difference.Live)),
            _ => "Change the old inventory to what runs.",
        };

    private static string RemovePeer(Agent? asked, LivePeer? peer) =>
        Forget(
            asked,
            ["operator", "raft", "remove-peer"],
            peer is null ? "-id=ID"
                : peer.Id == peer.Address ? "-address=" + peer.Address
                : "-id=" + peer.Id
        );

    private static string Forget(Agent? asked, string[] words, string whom) =>
        $"If it is lost for good, run{(asked is null ? "" : $" on {asked.Name}")}: "
        + $"{(asked is null ? null : ConsulCommand.Create(asked, words)) ?? "consul " + string.Join(' ', words)} "
        + Shell.Word(whom);

    /// <summary>Consul ignores case in the names of datacenters and nodes.</summary>
    private sealed class HostNameComparer : IEqualityComparer<(string Datacenter, string Node)>
    {
        public static readonly HostNameComparer Instance = new();

        public static bool AreSame(string one, string other) =>
            string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

        public bool Equals((string Datacenter, string Node) x, (string Datacenter, string Node) y) =>
            AreSame(x.Datacenter, y.Datacenter) && AreSame(x.Node, y.Node);

        public int GetHashCode((string Datacenter, string Node) host) =>
            HashCode.Combine(
                StringComparer.OrdinalIgnoreCase.GetHashCode(host.Datacenter),
                StringComparer.OrdinalIgnoreCase.GetHashCode(host.Node)
            );
    }
}
