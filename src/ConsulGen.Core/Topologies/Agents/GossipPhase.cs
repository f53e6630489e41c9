using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// An agent's gossip encryption, and which other agents it can hear. Source: Consul's documentation "Enable gossip
/// encryption on an existing cluster". Every pair was tried with 1.10.11.
/// </summary>
public readonly record struct GossipPhase(bool HasKey, bool VerifiesIncoming, bool VerifiesOutgoing)
{
    private static readonly ImmutableArray<string> Names =
    [
        "no encryption",
        "`encrypt` without verification",
        "`encrypt_verify_outgoing: true`",
        "required encryption (`encrypt_verify_incoming: true`)",
    ];

    public string Name =>
        Step is { } step ? Names[step] : "`encrypt_verify_incoming` without `encrypt_verify_outgoing`";

    /// <summary>The phase in the order in which encryption is introduced. Null if it isn't one of them.</summary>
    public int? Step =>
        (HasKey, VerifiesOutgoing, VerifiesIncoming) switch
        {
            (false, _, _) => 0,
            (_, false, false) => 1,
            (_, true, false) => 2,
            (_, true, true) => 3,
            _ => null,
        };

    /// <summary>Reads the agent's gossip settings. With a key, both kinds of verification are on by default.</summary>
    public static GossipPhase FromAgent(Agent agent)
    {
        var hasKey = HasKeyIn(agent);
        return new GossipPhase(
            hasKey,
            hasKey && agent.Config.Flag("encrypt_verify_incoming") is not false,
            hasKey && agent.Config.Flag("encrypt_verify_outgoing") is not false
        );
    }

    /// <summary>Whether agents in both phases hear each other.</summary>
    public bool IsCompatibleWith(GossipPhase other) => AcceptsGossipFrom(other) && other.AcceptsGossipFrom(this);

    /// <summary>Whether a change skips a phase, in either direction.</summary>
    public static bool SkipsPhase(GossipPhase old, GossipPhase next) =>
        old.Step is { } from && next.Step is { } to && Math.Abs(from - to) > 1;

    private bool AcceptsGossipFrom(GossipPhase other) =>
        other.HasKey && other.VerifiesOutgoing ? HasKey : !VerifiesIncoming;

    private static bool HasKeyIn(Agent agent) =>
        agent.GossipKey is SecretValue or ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 };
}
