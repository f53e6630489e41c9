using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Turns TLS on as in Consul's documentation "Enable TLS encryption on an existing datacenter": all agents get
/// certificates, then all use TLS, and then servers require it.
/// </summary>
internal sealed class TlsTransition() : Transition("tls", "Enable TLS")
{
    private static readonly ImmutableArray<string> Stanzas =
    [
        "",
        "tls.defaults.",
        "tls.internal_rpc.",
        "tls.https.",
        "tls.grpc.",
    ];
    private static readonly ImmutableArray<string> Incoming =
    [
        "verify_incoming",
        "verify_incoming_rpc",
        "verify_incoming_https",
    ];
    private static readonly ImmutableArray<string> Outgoing = ["verify_outgoing", "verify_server_hostname"];

    private const string Certificates = "Agents get certificates, but don't require TLS yet.";
    private const string OutgoingPhaseText = "All agents use TLS, but servers still accept plaintext.";
    private const string IncomingPhaseText = "Servers reject agents without a certificate of the CA.";

    public override TransitionResult Phases(CompiledInventory old, CompiledInventory next)
    {
        if (!next.Topology.Agents.Any(a => a.Tls.IsOn))
            return TransitionResult.None(
                "The new inventory has no TLS. Set `ca_file`, `cert_file`, `key_file` and the " + "`verify_` keys."
            );
        var incoming = FindNewlyEnabled(old, next, Incoming);
        var outgoing = FindNewlyEnabled(old, next, Outgoing);
        var block = SecurityBlockEdit.Read(next, "tls");
        var presetVerifiesOutgoing = block.IsWritten && TurnsOn(old, next, VerifiesOutgoing);
        var presetVerifiesIncoming = block.IsWritten && TurnsOn(old, next, VerifiesIncoming);
        var verifiesOutgoing = outgoing.Count > 0 || presetVerifiesOutgoing;
        var verifiesIncoming = incoming.Count > 0 || presetVerifiesIncoming;
        var wasOn = old.Topology.Agents.Any(a => a.Tls.IsOn);
        if (!verifiesOutgoing && !verifiesIncoming && wasOn)
            return TransitionResult.None(
                "The new inventory verifies no more than the old one, so you need only one deployment."
            );
        var enabled = incoming.Concat(outgoing);
        if (enabled.FirstOrDefault(k => k.Change("false") is null) is { Path: not null } stuck)
            return TransitionResult.None(
                $"`{stuck.Path}` at "
                    + $"{stuck.Value.Span.Path}:{stuck.Value.Span.Line.ToString(CultureInfo.InvariantCulture)} is not "
                    + "a plain true or false. Write it out."
            );
        List<Fix>? none = presetVerifiesOutgoing || presetVerifiesIncoming ? block.Set("verify", "none") : [];
        List<Fix>? half = presetVerifiesIncoming ? block.Set("verify", "outgoing") : [];
        if (none is null || half is null)
            return TransitionResult.None(block.ExplainFailure("tls", "verify"));
        var phases = ImmutableArray.CreateBuilder<Phase>();
        if (verifiesOutgoing || (verifiesIncoming && !wasOn))
            phases.Add(new Phase("certificates", next, [.. TurnOff(enabled), .. none], [Certificates]));
        if (verifiesIncoming && verifiesOutgoing)
            phases.Add(new Phase("outgoing", next, [.. TurnOff(incoming), .. half], [OutgoingPhaseText]));
        if (verifiesIncoming)
            phases.Add(new Phase("incoming", next, [], [IncomingPhaseText]));
        else if (verifiesOutgoing)
            phases.Add(new Phase("outgoing", next, [], [OutgoingPhaseText]));
        else
            phases.Add(new Phase("certificates", next, [], [Certificates]));
        return TransitionResult.WithPhases(phases.ToImmutable());
    }

    private static bool VerifiesOutgoing(Agent agent) => agent.Tls.VerifyOutgoing(TlsSettings.Rpc) is not null;

    private static bool VerifiesIncoming(Agent agent) =>
        agent.IsServer && agent.Tls.VerifyIncoming(TlsSettings.Rpc) is not null;

    private static bool TurnsOn(CompiledInventory old, CompiledInventory next, Func<Agent, bool> does) =>
        next.Topology.Agents.Any(does) && !old.Topology.Agents.Any(does);

    private static ImmutableArray<Fix> TurnOff(IEnumerable<DeclaredKey> keys) =>
        [.. keys.Select(k => k.Change("false")).OfType<Fix>()];

    /// <summary>Keys that are true now and weren't before on the same level.</summary>
    private static List<DeclaredKey> FindNewlyEnabled(
        CompiledInventory old,
        CompiledInventory next,
        ImmutableArray<string> keys
    )
    {
        var before = FindEnabled(old, keys).ToList();
        return [.. FindEnabled(next, keys).Where(k => !before.Exists(k.IsSame))];
    }

    /// <summary>The declared keys that are true, or that a variable can make true.</summary>
    private static IEnumerable<DeclaredKey> FindEnabled(CompiledInventory inventory, ImmutableArray<string> keys) =>
        from stanza in Stanzas
        from key in keys
        from declared in DeclaredKeys.At(inventory, stanza + key)
        let value = declared.Value as ScalarValue
        where value is { Kind: ScalarKind.Boolean, Text: "true" } or { HasPlaceholders: true }
        select declared;
}
