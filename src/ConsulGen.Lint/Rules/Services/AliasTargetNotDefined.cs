namespace ConsulGen.Lint;

/// <remarks>
/// Vault, Nomad and others register their services over the API. <see cref="AliasCheckTarget"/> reports misspelled IDs.
/// </remarks>
internal sealed class AliasTargetNotDefined()
    : LintRule("alias-target-not-defined", Severity.Info, "An alias check copies a service that no file defines")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var (target, owner) in defined.AliasTargets())
                if (
                    target.Text != owner
                    && defined.ServiceIds() is { } known
                    && !known.Contains(target.Text)
                    && Suggestion.For(target.Text, known.Where(k => k != owner)) is null
                )
                    report(
                        target.Span.PlaceOr(defined.Agent),
                        $"This alias check copies the status of the service `{TruncatedText.Truncate(target.Text)}`, "
                            + $"which the inventory doesn't define. "
                            + (defined.Agent.Version.Has(Feature.AliasOfMissingServiceFails)
                                ? "The check fails, unless another program registers that service."
                                : "Before Consul 1.8, the check passes while that service is missing."),
                        "If no program registers it, set `alias_service` to the ID of a service on the same agent."
                    );
    }
}
