using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipKeyDiffers : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            Compare(datacenter.Agents.Where(a => IsKnown(a) && !GetsKeyFromServers(a)), topology, report);
        // Datacenters that are joined over the WAN need the same key too. One server represents each of them.
        var servers = topology.Datacenters.Select(d =>
            Majority.Representative(d.Servers.Where(s => IsKnown(s) && WanJoins.IsJoined(s)), a => KeyOf(a, topology))
        );
        Compare(servers.OfType<Agent>(), topology, report);
    }

    private static void Compare(IEnumerable<Agent> agents, Topology topology, Report report)
    {
        // One finding for each different key.
        var groups = Majority.Groups(agents, agent => KeyOf(agent, topology)).ToList();
        foreach (var minority in groups.Skip(1))
        {
            var majority = groups[0];
            // While encryption is introduced, agents with a key still talk to those without one.
            if (minority.Key is null && majority.All(IsInTransition))
                continue;
            if (majority.Key is null && minority.All(IsInTransition))
                continue;
            var difference = (minority.Key, majority.Key) switch
            {
                (null, _) => "no gossip key, unlike",
                (_, null) => "a gossip key, unlike",
                _ => "a different gossip key than",
            };
            ReportDifference([.. minority], majority.First(), difference, report);
        }
    }

    private static void ReportDifference(List<Agent> agents, Agent other, string difference, Report report)
    {
        var span = agents[0].SpanOf(agents[0].GossipKey);
        var otherSpan = other.SpanOf(other.GossipKey);
        var reference = otherSpan == span ? "" : $" (see {otherSpan.Describe(span)})";
        report.ForHosts(
            agents,
            agent => agent.SpanOf(agent.GossipKey),
            hosts => $"{hosts.With("has", "have")} {difference} "
                + $"{other.Name}{reference}. They can't communicate.",
            "Set the same `encrypt` for all agents."
        );
    }

    /// <summary>The source of a key, or its value, which messages must never show.</summary>
    private sealed record GossipKey(SecretSource Source, string Text);

    /// <summary>The agent's gossip key, or null if the agent has no key.</summary>
    private static GossipKey? KeyOf(Agent agent, Topology topology) =>
        agent.GossipKey switch
        {
            // An undefined secret is compared by its name. Another rule reports that it is undefined.
            SecretValue reference => topology.Secrets.GetValueOrDefault(reference.Name) is { } secret
                ? new GossipKey(secret.Source, secret.Text)
                : new GossipKey(SecretSource.Literal, reference.Name),
            ScalarValue { Text.Length: > 0 } key => new GossipKey(SecretSource.Literal, key.Text),
            _ => null,
        };

    private static bool IsKnown(Agent agent) => InventoryScope.Shows(agent, agent.GossipKey is not null);

    /// <summary>With <c>auto_config</c> (1.8.0), a client gets its key from a server.</summary>
    private static bool GetsKeyFromServers(Agent agent) =>
        !agent.IsServer && agent.GossipKey is null && agent.Automatic.RequestsConfiguration;

    /// <summary>
    /// During the transition to encryption, an agent with a key can communicate with agents without one.
    /// </summary>
    private static bool IsInTransition(Agent agent) =>
        agent.Gossip is { VerifiesIncoming: false, VerifiesOutgoing: false };
}
