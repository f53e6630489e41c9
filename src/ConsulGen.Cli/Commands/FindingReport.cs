namespace ConsulGen.Cli;

/// <summary>Compiles an inventory, prints its findings and chooses the exit code.</summary>
internal static class FindingReport
{
    public static Compilation Compile(
        string path,
        CliContext context,
        Profile profile = Profile.Default,
        bool lint = true
    ) => InventoryInput.From(path, context).Compile(profile, lint);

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

    public static bool UseColor(CommonOptions options, CliContext context) => UseColor(options.Color, context);

    public static bool UseColor(ColorMode color, CliContext context)
    {
        var isWanted = color == ColorMode.Always || (color == ColorMode.Auto && context.OutputSupportsColor);
        if (context.Out is SanitizingWriter output)
            output.AllowsColor = isWanted;
        return isWanted;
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
