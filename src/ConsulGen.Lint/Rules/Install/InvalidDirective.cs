using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>DirectiveValueTests</c> gives the same values to systemd, supervisor and nginx.</remarks>
internal sealed class InvalidDirective : LintRule
{
    private static readonly string[] Sections = ["Unit", "Service", "Install"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var unit in topology.Agents.Select(agent => agent.Systemd).Distinct())
            foreach (var section in unit.Entries.Where(entry => entry.Value is MapValue))
                CheckSection(section, report);
        foreach (var options in topology.Agents.Select(agent => agent.Supervisor).Distinct())
            CheckSupervisor(options, report);
        foreach (var overrides in topology.LoadBalancers.Select(balancer => balancer.Nginx).Distinct())
            foreach (var (directive, _) in NginxOverrides.All(overrides))
                CheckNginx(directive, report);
    }

    private static void CheckSection(Entry section, Report report)
    {
        // The schema check reports malformed names, and systemd leaves the sections X-… to other programs.
        if (!PlainWord.IsMadeOf(section.Key, "-") || section.Key.StartsWith("X-", StringComparison.Ordinal))
            return;
        if (!Sections.Contains(section.Key))
        {
            report(
                section.KeySpan,
                $"systemd ignores the section `{section.Key.Truncate()}`.",
                section.Key.Equals("environment", StringComparison.OrdinalIgnoreCase)
                    ? "Move the variables to the key `environment`, beside `systemd`."
                    : Suggestion.Ask(section.Key, Sections) ?? "Use `Unit`, `Service` or `Install`.",
                condition: "section"
            );
            return;
        }

        foreach (var directive in ((MapValue)section.Value).Entries)
            CheckSystemd(section.Key, directive, report);
    }

    private static void CheckSystemd(string section, Entry directive, Report report)
    {
        if (directive.Value is ScalarValue { Kind: ScalarKind.Null })
            return;
        if (DirectiveProblem.FindInSystemdSection(section, directive.Key) is { } misplaced)
        {
            report(directive.KeySpan, misplaced.Message, misplaced.Help, condition: "directive");
            return;
        }

        foreach (var value in ListValues(directive))
            if (DirectiveProblem.FindInSystemdValue(section, directive.Key, value.Spelling.Trim(' ')) is { } problem)
                report(value.Span, problem.Message, problem.Help, condition: "systemd-value");
    }

    private static void CheckSupervisor(MapValue options, Report report)
    {
        // The rule invalid-override reports a stray percent sign.
        foreach (var (name, _, value) in options.Entries)
            if (Read(name) is { } text && !HasLonePercentSign(text))
                if (DirectiveProblem.FindInSupervisorValue(name, text) is { } problem)
                    report(value.Span, problem.Message, problem.Help, condition: "supervisor-value");
        foreach (var (name, problem) in DirectiveProblem.FindSupervisorConflicts(Read))
            report(options[name]!.Span, problem.Message, problem.Help, condition: "supervisor-conflict");

        static bool HasLonePercentSign(string text) =>
            text.Replace("%%", "").Replace("%(", "").Contains('%', StringComparison.Ordinal);

        string? Read(string name) =>
            options.Find(name) is { Value.HasPlaceholders: false } option && ListValues(option).Any()
                ? string.Join(',', ListValues(option).Select(value => value.Spelling)).Trim(' ')
                : null;
    }

    private static void CheckNginx(Entry directive, Report report)
    {
        if (NginxSyntax.Find(directive.Key) is not { } syntax)
            return;
        if (directive.Value is ListValue { Items.Length: > 1 } && !syntax.CanRepeat)
            report(
                directive.Value.Span,
                $"nginx doesn't start, because `{directive.Key}` can't be repeated.",
                "Write one value instead of a list.",
                condition: "repeated"
            );
        foreach (var value in ListValues(directive).Where(value => !syntax.Accepts(value, directive.Value)))
            report(
                value.Span,
                $"nginx doesn't start, because it can't read this value of `{directive.Key}`.",
                $"Write {syntax.Expected}.",
                condition: "nginx-value"
            );
    }

    /// <summary>Leaves out the values that other rules report, because they would break the file's syntax.</summary>
    private static IEnumerable<ScalarValue> ListValues(Entry directive) =>
        from value in directive.Value is MapValue ? [] : directive.Value.Leaves().OfType<ScalarValue>()
        where value is { Kind: not ScalarKind.Null, HasPlaceholders: false }
        where ForbiddenCharacters.IndexIn(value.Text, allowLineFeed: false) < 0
        select value;
}
