using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>DirectiveValueTests</c> gives the same values to systemd and nginx.</remarks>
internal sealed class InvalidDirective : LintRule
{
    private static readonly string[] Sections = ["Unit", "Service", "Install"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var unit in topology.Agents.Select(agent => agent.Systemd).Distinct())
            foreach (var section in unit.Entries.Where(entry => entry.Value is MapValue))
                CheckSection(section, report);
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
                Suggestion.Ask(section.Key, Sections) ?? "Use `Unit`, `Service` or `Install`.",
                condition: "section"
            );
            return;
        }

        foreach (var directive in ((MapValue)section.Value).Entries)
            if (SystemdSyntax.Find(directive.Key) is { } syntax)
                CheckSystemd(section.Key, directive, syntax, report);
    }

    private static void CheckSystemd(string section, Entry directive, SystemdSyntax syntax, Report report)
    {
        if (directive.Value is ScalarValue { Kind: ScalarKind.Null })
            return;
        if (section != syntax.Section)
        {
            report(
                directive.KeySpan,
                $"systemd ignores `{directive.Key}` in the section `{section}`.",
                $"Move it to `{syntax.Section}`.",
                condition: "directive"
            );
            return;
        }

        foreach (var value in ListValues(directive).Where(value => !syntax.Accepts(value.Spelling.Trim(' '))))
            report(
                value.Span,
                $"systemd can't read this value of `{directive.Key}`, and ignores it or a part of it.",
                $"Write {syntax.Expected}.",
                condition: "systemd-value"
            );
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
