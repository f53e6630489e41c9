namespace ConsulGen.Cli;

/// <summary>Creates diagnostics from findings, and the quick fixes for them.</summary>
internal static class CodeActions
{
    public static Diagnostic Diagnostic(Finding finding) =>
        new(
            Ranges.ToRange(finding.Span),
            finding.Severity switch
            {
                Severity.Error => 1,
                Severity.Warning => 2,
                _ => 3,
            },
            finding.Rule,
            "consulgen",
            FindingText.WithHelp(finding, "\n")
        );

    public static IReadOnlyList<CodeAction> At(OpenFile file, Range range) =>
        [
            .. file
                .Findings.Where(f => f.Span.Line - 1 >= range.Start.Line && f.Span.Line - 1 <= range.End.Line)
                .SelectMany(f => Create(file, f)),
        ];

    private static IEnumerable<CodeAction> Create(OpenFile file, Finding finding)
    {
        if (finding.Fix is { } fix)
            yield return Action($"Write {TruncatedText.Truncate(SafeText.Sanitize(fix.Text))}", isPreferred: true, fix);
        if (!RuleCatalog.All[finding.Rule].IsConfigurable || finding.Span.Source is not { } source)
            yield break;
        var line = source.Line(finding.Span.Line);
        var indent = line[..^line.TrimStart().Length];
        // The user must add the reason. Until then, a finding asks for it.
        yield return Action(
            $"Ignore {finding.Rule} here, with a reason",
            isPreferred: false,
            new Fix(new SourceSpan(source, finding.Span.Line, 1, 0), $"{indent}# consulgen:ignore {finding.Rule} \n")
        );

        CodeAction Action(string title, bool isPreferred, Fix change)
        {
            var edit = new WorkspaceEdit(new() { [file.UriOf(change.Span.Source!)] = [Ranges.ToEdit(change)] });
            return new CodeAction(title, "quickfix", [Diagnostic(finding)], isPreferred, edit);
        }
    }
}
