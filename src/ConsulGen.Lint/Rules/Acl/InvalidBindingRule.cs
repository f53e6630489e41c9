using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// BindingRuleSet in agent/consul/acl_endpoint.go, acl/validation.go, and validate.go of go-bexpr. Run with 1.22.7.
/// </remarks>
internal sealed partial class InvalidBindingRule : LintRule
{
    private const string Rejected = "Consul rejects this binding rule, because";

    public override void Check(Topology topology, Report report)
    {
        foreach (var rule in BindingRule.In(topology))
        {
            if (rule.Selector is { } selector && FindProblem(selector.Text) is var (problem, help))
                report(rule.SpanOf(selector), $"{Rejected} its selector {problem}.", help, condition: "selector");
            if (rule.Body["bind_name"] is ScalarValue name)
            {
                CheckVariables(rule, name, report);
                CheckCharacters(rule, name, report);
            }
        }
    }

    private static (string Problem, string Help)? FindProblem(string selector) =>
        FilterExpression.Parse(selector) is { } comparisons
            ? comparisons.Select(FindProblem).FirstOrDefault(problem => problem is not null)
            : ("has a syntax error", "Write an expression such as `value.team == \"shop\" and ops in list.groups`.");

    private static (string Problem, string Help)? FindProblem(FilterComparison comparison)
    {
        var field = string.Join('.', comparison.Field).Truncate();
        if (BindingRule.FindMappingKey(comparison.Field[0]) is null || comparison.Field.Length > 2)
            return ($"has the unknown field `{field}`", "Write `value.NAME` for a claim, or `list.NAME` for a list.");
        return (IsText: comparison.Field is ["value", _], comparison.Operator) switch
        {
            (IsText: true, FilterOperator.IsEmpty) =>
                ($"uses `is empty` for `{field}`, which is a text", "Compare it with `\"\"`."),
            (IsText: true, FilterOperator.Matches) when !GoRegexSyntax.IsValid(comparison.Operand) =>
                (
                    $"has the pattern `{comparison.Operand.Truncate()}`, which isn't a regular expression of RE2",
                    "Write `.*` for any text. RE2 has no lookaheads and no backreferences."
                ),
            (IsText: false, FilterOperator.Equal or FilterOperator.Matches) =>
                ($"compares `{field}` with a text, although it has several values", "Use `in` or `is empty`."),
            _ => null,
        };
    }

    private static void CheckVariables(BindingRule rule, ScalarValue name, Report report)
    {
        const string Prefix = "value.";
        var mapped = rule.ListClaims("value").Select(claim => Prefix + claim);
        foreach (var variable in Variable().Matches(name.Text).Select(match => match.Groups[1].Value).Except(mapped))
            report(
                rule.SpanOf(name),
                $"{Rejected} its `bind_name` has the unknown variable `{variable.Truncate()}`.",
                variable.StartsWith(Prefix, StringComparison.Ordinal)
                    ? rule.SuggestClaim("value", variable[Prefix.Length..])
                    : "Write `${value.NAME}`, with a name from `config.ClaimMappings` of the auth method.",
                condition: "unknown-variable"
            );
    }

    /// <summary>Consul tests the name with a word in place of each placeholder.</summary>
    private static void CheckCharacters(BindingRule rule, ScalarValue name, Report report)
    {
        var sample = Placeholder().Replace(name.Text, "claim");
        var (isValid, help) = rule.Body.Text("bind_type") switch
        {
            "service" or "node" => (
                IdentityName().IsMatch(sample),
                "Use lower-case letters, digits, `-` and `_`. Begin and end with a letter or digit."
            ),
            "role" => (RoleName().IsMatch(sample), "Use letters, digits, `-` and `_`."),
            _ => (true, ""),
        };
        if (!isValid)
            report(rule.SpanOf(name), $"{Rejected} its `bind_name` isn't a valid name.", help, condition: "bind-name");
    }

    [GeneratedRegex(@"(?<!\$)\$\{\s*([A-Za-z][\w.-]*)\s*\}")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<!\$)\$\{[^${}]+\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\A[a-z0-9](?:[a-z0-9_-]{0,254}[a-z0-9])?\z")]
    private static partial Regex IdentityName();

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,256}\z")]
    private static partial Regex RoleName();
}
