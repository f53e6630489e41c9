namespace ConsulGen.Lint;

internal sealed class SystemdIgnoresSetting()
    : LintRule("systemd-ignores-setting", Severity.Warning, "An override has no effect, because systemd ignores it")
{
    public override void Check(Topology topology, Report report)
    {
        // Hosts of a group share their overrides, unless they contain placeholders.
        var reported = new HashSet<MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var agent in topology.Agents.Where(a => reported.Add(a.Systemd)))
            foreach (var section in agent.Systemd.Entries.Where(s => s.Value is MapValue && IsName(s.Key)))
                if (SystemdDirectives.In(section.Key) is { } known)
                    CheckSection(section, known, report);
                else
                    report(
                        section.KeySpan,
                        $"systemd ignores the section `{TruncatedText.Truncate(section.Key)}`, because a service unit "
                            + $"has no such section.",
                        $"Use one of {string.Join(", ", SystemdDirectives.AllSections)}."
                    );
    }

    private static void CheckSection(Entry section, IReadOnlySet<string> known, Report report)
    {
        foreach (var entry in ((MapValue)section.Value).Entries.Where(e => IsName(e.Key)))
        {
            if (!known.Contains(entry.Key))
            {
                report(
                    entry.KeySpan,
                    $"systemd ignores `{TruncatedText.Truncate(entry.Key)}`, because the section `{section.Key}` "
                        + $"doesn't support it.",
                    Help(entry.Key, known)
                );
                continue;
            }

            foreach (var value in entry.Value is ListValue list ? list.Items : [entry.Value])
                if (
                    value is ScalarValue { Kind: not ScalarKind.Null } scalar
                    && SystemdDirectives.Expected(entry.Key, scalar.Text) is { } expected
                )
                    report(
                        value.Span,
                        $"systemd ignores `{entry.Key}`, because it can't parse the value.",
                        $"Use {expected}."
                    );
        }
    }

    /// <summary>The schema reports other characters.</summary>
    private static bool IsName(string key) =>
        !SystemdDirectives.IsExtension(key) && key.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');

    private static string Help(string directive, IReadOnlySet<string> known)
    {
        var other = SystemdDirectives.AllSections.FirstOrDefault(s =>
            SystemdDirectives.In(s) is { } there && there.Contains(directive)
        );
        if (other is not null)
            return $"Move it to the section `{other}`.";
        return Suggestion.For(directive, known) is { } close ? $"Did you mean `{close}`?" : "Remove it.";
    }
}
