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
        // One server represents its datacenter.
        var servers = topology.Datacenters.Select(d =>
            Majority.Representative(d.Servers.Where(s => IsKnown(s) && WanJoins.IsJoined(s)), a => KeyOf(a, topology))
        );
        Compare(servers.OfType<Agent>(), topology, report);
    }

    private static void Compare(IEnumerable<Agent> agents, Topology topology, Report report)
    {
        // One finding for each different key.
        var keys = Majority
            .Groups(agents, a => KeyOf(a, topology))
            .Select(g => new { g.Key, Agents = g.ToList(), Transition = g.All(IsInTransition) })
            .ToList();
        foreach (var one in keys.Skip(1))
        {
            var first = keys[0];
            var agent = one.Agents[0];
            if ((one.Key is null && first.Transition) || (first.Key is null && one.Transition))
                continue;
            var span = agent.SpanOf(agent.GossipKey);
            var other = first.Agents[0].SpanOf(first.Agents[0].GossipKey);
            var difference =
                one.Key is null ? "no gossip key, unlike"
                : first.Key is null ? "a gossip key, unlike"
                : "a different gossip key than";
            report(
                span,
                $"{HostList.Summarize(one.Agents)} {(one.Agents.Count == 1 ? "has" : "have")} {difference} "
                    + $"{first.Agents[0].Name}{(other == span ? "" : $" (see {other.Describe(span)})")}. They can't "
                    + $"communicate.",
                "Set the same `encrypt` for all agents."
            );
        }
    }

    /// <summary>The source of a key, or its value, which messages must never show.</summary>
    private sealed record GossipKey(SecretSource Source, string Text);

    /// <summary>The agent's gossip key, or null if the agent has no key.</summary>
    private static GossipKey? KeyOf(Agent agent, Topology topology) =>
        agent.GossipKey switch
        {
            // Another rule reports undefined secrets.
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
