using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Prints the findings of inventories, and chooses the exit code.</summary>
internal static class FindingReport
{
    /// <summary>Prints the findings to standard output and a summary to standard error.</summary>
    /// <returns>The exit code.</returns>
    public static int Write(
        IReadOnlyList<Compilation> compilations,
        IFindingsFormat format,
        CommonOptions options,
        CliContext context
    )
    {
        format.Write(compilations, context.Out);
        context.Out.Flush();
        var findings = compilations.SelectMany(c => c.Findings).ToList();
        if (findings.Count > 0)
            context.Note(Summary(findings));
        if (compilations.Any(c => c is UnreadableInput))
            return ExitCode.Usage;
        return findings.Exists(f => f.Severity >= options.FailOn) ? ExitCode.GateFails : ExitCode.Ok;
    }

    /// <summary>Leaves the known bugs and the age of a Consul version to <c>lint</c> and <c>check</c>.</summary>
    /// <param name="failOn">Findings that fail the command stay.</param>
    public static Compilation RemoveReleaseAge(Compilation inventory, Severity failOn) =>
        inventory with
        {
            Findings = inventory.Findings.RemoveAll(finding =>
                finding.Severity < failOn
                && finding.Severity < Severity.Error
                && inventory.LintSettings.Rules[finding.Rule].IsAboutReleaseAge
            ),
        };

    /// <summary>Keeps a mistake in a shared file only for the first inventory that has it.</summary>
    public static List<Compilation> RemoveRepeated(IEnumerable<Compilation> inventories)
    {
        var compilations = new List<Compilation>();
        var reported = new HashSet<(FindingIdentity, Severity)>();
        foreach (var inventory in inventories)
        {
            var findings = inventory.Findings.RemoveAll(f => reported.Contains(Identify(f)));
            reported.UnionWith(findings.Where(f => f.Span.Exists).Select(Identify));
            compilations.Add(inventory with { Findings = findings });
        }

        return compilations;
    }

    /// <summary>A warning in one inventory must not hide the same finding as an error in the next.</summary>
    private static (FindingIdentity, Severity) Identify(Finding finding) => (finding.Identity, finding.Severity);

    private static string Summary(List<Finding> findings)
    {
        var counts = findings
            .GroupBy(f => f.Severity)
            .OrderByDescending(g => g.Key)
            .Select(g => Quantity.Format(g.Count(), FindingText.Describe(g.Key)));
        return string.Join(", ", counts);
    }
}
