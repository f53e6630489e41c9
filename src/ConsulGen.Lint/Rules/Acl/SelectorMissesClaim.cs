using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 22102. Run with 1.22.7.</remarks>
internal sealed class SelectorMissesClaim : LintRule
{
    private const string OneRuleEach = "A selector compares a claim only with fixed text. Write a rule for each value.";

    public override void Check(Topology topology, Report report)
    {
        foreach (var rule in BindingRule.In(topology))
            if (rule.Selector is { } selector)
                // invalid-binding-rule reports a syntax error.
                foreach (var comparison in FilterExpression.Parse(selector.Text) ?? [])
                    Check(comparison, rule, rule.SpanOf(selector), report);
    }

    private static void Check(FilterComparison comparison, BindingRule rule, SourceSpan span, Report report)
    {
        var operand = comparison.Operand.Truncate();
        if (comparison.Operand.Contains("${", StringComparison.Ordinal))
            report(
                span,
                $"Consul doesn't replace the placeholder in `{operand}`, and uses this text.",
                OneRuleEach,
                condition: "placeholder"
            );
        else if (!comparison.IsQuoted && comparison.Operand.Split('.', '[') is ["value" or "list", _, ..])
            report(
                span,
                $"Consul uses the text `{operand}` here, and not the claim with that name.",
                OneRuleEach,
                condition: "plain-text"
            );
        else if (FindClaim(comparison) is var (field, name) && !rule.ListClaims(field).Contains(name))
            report(
                span,
                $"No login has `{field}.{name.Truncate()}`, because the auth method maps no claim to it.",
                rule.SuggestClaim(field, name),
                condition: "unmapped-claim"
            );
    }

    /// <summary>The claim that a comparison reads, or whose presence it tests, as <c>team in value</c> does.</summary>
    private static (string Field, string Name)? FindClaim(FilterComparison comparison) =>
        comparison switch
        {
            { Field: [("value" or "list") and var field, var name] } => (field, name),
            { Field: [("value" or "list") and var field], Operator: FilterOperator.Contains } =>
                (field, comparison.Operand),
            _ => null,
        };
}
