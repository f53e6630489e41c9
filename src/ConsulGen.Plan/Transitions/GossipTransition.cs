using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Turns gossip encryption on as in Consul's documentation "Enable gossip encryption on an existing datacenter".
/// </summary>
internal sealed class GossipTransition() : Transition("gossip-encryption", "Enable gossip encryption")
{
    public override TransitionResult Phases(CompiledInventory old, CompiledInventory next)
    {
        var keys = DeclaredKeys
            .At(next, "encrypt")
            .Where(e => e.Value is not ScalarValue { Kind: ScalarKind.Null })
            .ToList();
        var block = SecurityBlockEdit.Read(next, "gossip");
        if (keys.Count == 0 && !block.IsWritten)
            return TransitionResult.None(
                "The new inventory has no `encrypt`. Set it to a secret: `{ secret: gossip_key }`."
            );
        if (DeclaredKeys.At(old, "encrypt").Any() || SecurityBlockEdit.Read(old, "gossip").IsWritten)
            return TransitionResult.None(
                "The old inventory already has `encrypt`. To replace the key, run "
                    + "`consulgen secrets --rotate gossip.key`."
            );
        var incoming = TurnOffEverywhere(next, keys, "encrypt_verify_incoming");
        var outgoing = TurnOffEverywhere(next, keys, "encrypt_verify_outgoing");
        if (incoming is null || outgoing is null)
            return TransitionResult.None(
                "Remove `encrypt_verify_incoming` and `encrypt_verify_outgoing` from the new inventory. The phases set "
                    + "them."
            );
        if (block.At("verify").Any(v => v.Value is not ScalarValue { Text: "full" }))
            return TransitionResult.None("Remove `verify` from `gossip` in the new inventory. The phases set it.");
        if (block.Set("verify", "none") is not { } none || block.Set("verify", "outgoing") is not { } half)
            return TransitionResult.None(block.ExplainFailure("gossip", "verify"));
        return TransitionResult.WithPhases(
            new Phase(
                "keys",
                next,
                [.. incoming, .. outgoing, .. none],
                ["All agents get the key, but still send and accept plaintext."]
            ),
            new Phase(
                "outgoing",
                next,
                [.. incoming, .. half],
                ["All agents send encrypted messages, but still accept plaintext."]
            ),
            new Phase("incoming", next, [], ["Agents reject plaintext."])
        );
    }

    /// <summary>
    /// Sets the key to false everywhere: where it is true, and next to each gossip key without it. Null if its value
    /// can't be changed.
    /// </summary>
    private static List<Fix>? TurnOffEverywhere(CompiledInventory next, List<DeclaredKey> keys, string verify)
    {
        var written = DeclaredKeys.At(next, verify).ToList();
        if (written.Exists(w => w.Value is not ScalarValue { Kind: ScalarKind.Boolean, Text: "true" }))
            return null;
        var declaringLevels = written.Select(w => w.Level).ToHashSet<Level>(ReferenceEqualityComparer.Instance);
        var changed = written.Select(w => w.Change("false")).OfType<Fix>().ToList();
        if (changed.Count < written.Count)
            return null;
        return
        [
            .. changed,
            .. keys.Where(k => !SelfAndAncestors(k.Level).Any(declaringLevels.Contains))
                .Select(k => k.InsertBefore(verify, "false")),
        ];
    }

    private static IEnumerable<Level> SelfAndAncestors(Level level)
    {
        for (var l = level; l is not null; l = l.Parent)
            yield return l;
    }
}
