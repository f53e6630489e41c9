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
        if (compilations.Any(c => c.Topology is null))
            return ExitCode.Usage;
        return findings.Exists(f => f.Severity >= options.FailOn) ? ExitCode.GateFails : ExitCode.Ok;
    }

    private static string Summary(List<Finding> findings)
    {
        var counts = findings
            .GroupBy(f => f.Severity)
            .OrderByDescending(g => g.Key)
            .Select(g => Quantity.Format(g.Count(), FindingText.Describe(g.Key)));
        return string.Join(", ", counts);
    }
}
