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

    /// <summary>
    /// The topology, for commands that don't check the inventory. If it has errors, a note says so. Null if it can't be
    /// read. The findings are printed then, and the exit code is <see cref="ExitCode.Usage"/>.
    /// </summary>
    /// <param name="output">For these findings. Null for standard output.</param>
    /// <param name="lint">False for commands whose output stays right whatever the rules report. For 10,000 hosts, the
    /// rules take half of the time.</param>
    public static (Compilation Compilation, Topology Topology)? LoadTopology(
        string path,
        CliContext context,
        TextWriter? output = null,
        bool lint = true
    )
    {
        var compilation = Compile(path, context, lint: lint);
        if (compilation.Topology is not { } topology)
        {
            new TextFormat(color: false).Write([compilation], output ?? context.Out);
            return null;
        }

        if (compilation.HasErrors)
            context.Note("The inventory has errors. To see them, run: consulgen lint " + path);
        return (compilation, topology);
    }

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
