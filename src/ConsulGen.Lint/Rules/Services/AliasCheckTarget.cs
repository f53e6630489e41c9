namespace ConsulGen.Lint;

/// <remarks>Tested with 1.8.4 and 1.18.2.</remarks>
internal sealed class AliasCheckTarget()
    : LintRule("alias-check-target", Severity.Warning, "An alias check copies itself or a misspelled service")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var (target, owner) in defined.AliasTargets())
                if (target.Text == owner)
                    report(
                        target.Span.PlaceOr(defined.Agent),
                        "This alias check always fails, because it copies the status of the service that it belongs "
                            + "to.",
                        "Use the ID of another service, or remove the check."
                    );
                else if (
                    defined.ServiceIds() is { } known
                    && !known.Contains(target.Text)
                    && Suggestion.For(target.Text, known.Where(k => k != owner)) is { } close
                )
                    report(
                        target.Span.PlaceOr(defined.Agent),
                        "This alias check "
                            + (defined.Agent.Version.Has(Feature.AliasOfMissingServiceFails)
                                ? "fails"
                                : "always passes")
                            + ", because the agent has no service with the ID "
                            + $"`{TruncatedText.Truncate(target.Text)}`.",
                        $"Did you mean `{close}`?"
                    );
    }
}
