namespace ConsulGen.Plan;

/// <summary>
/// Replaces the gossip key. Running agents read it from their keyring and not from their files (Consul's documentation
/// "Rotate gossip encryption keys"), so no inventory is needed in between.
/// </summary>
internal sealed class GossipKeyTransition() : Transition("gossip-key", "Replace the gossip key")
{
    public override TransitionResult Phases(Compilation old, Compilation next)
    {
        if (!HasKey(old))
            return TransitionResult.None(
                "The old inventory has no gossip key. To turn on encryption, use the transition gossip-encryption."
            );
        if (!HasKey(next))
            return TransitionResult.None(
                "The new inventory has no gossip key. Turning off encryption splits a running cluster."
            );
        return TransitionResult.WithPhases(
            new Phase(
                "key",
                next,
                [],
                [
                    "Follow the steps of `consulgen plan` for this inventory. They add the new key, use it, deploy it, "
                        + "and remove the old key.",
                ]
            )
        );
    }

    private static bool HasKey(Compilation inventory) =>
        DeclaredKeys.At(inventory, "encrypt").Any() || SecurityBlockEdit.Read(inventory, "gossip").IsWritten;
}
