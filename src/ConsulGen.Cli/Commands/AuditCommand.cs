using CommandLine;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen audit")]
[Example("consulgen audit --save cluster.json")]
[Example("consulgen audit cluster.json --format markdown")]
[CommandGroup("Start")]
[Verb("audit", HelpText = "Check whether a running cluster is safe, healthy and supported.")]
internal sealed class AuditOptions : CommandOptions
{
    [Value(0, MetaName = "FILE", HelpText = "A file from --save. Default: the cluster at CONSUL_HTTP_ADDR.")]
    public string? File { get; set; }

    [Option("to", MetaValue = "VERSION", HelpText = "Also show the steps of an upgrade, and what breaks at each.")]
    public string? To { get; set; }

    [Option("save", MetaValue = "FILE", HelpText = "Write what was read to this file, without secrets.")]
    public string? Save { get; set; }

    [Option("policy", HelpText = "Only print the smallest ACL policy for the token.")]
    public bool Policy { get; set; }

    [Option("ignore", MetaValue = "CHECK", HelpText = "Ignore checks, or CHECK:OBJECT. Separate several with commas.")]
    public string Ignore { get; set; } = "";

    [Option(
        "fail-on",
        MetaValue = "LEVEL",
        Default = "error",
        HelpText = "Exit with 1 for findings of this severity: error, warning or info. You can add ,not-checked."
    )]
    public string FailOn { get; set; } = "error";

    [Choices("text", "json", "markdown")]
    [Option("format", Default = "text", HelpText = "text, json or markdown.")]
    public string Format { get; set; } = "text";

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }
}

internal static class AuditCommand
{
    private const string NotChecked = "not-checked";
    private const int MaxFileBytes = 256 << 20;

    public static int Run(AuditOptions options, CliContext context)
    {
        if (options.Policy)
        {
            context.Out.Write(TokenRights.Policy);
            return ExitCode.Ok;
        }

        if (options.Format is not ("text" or "json" or "markdown"))
            return context.RefuseFormat(options.Format, "text", "json", "markdown");
        var (threshold, failsIfNotChecked) = ParseFailOn(options.FailOn);
        var ignored = ParseIgnored(options.Ignore);
        var target = ParseTarget(options.To);
        if (options.Save is not null)
            LinkPolicy.CheckToWrite(options.Save);

        // The tables load while Consul answers.
        _ = Task.Run(Auditor.LoadTables);
        var cluster = options.File is { } file
            ? Load(file)
            : ClusterReader.Read(ConsulEnvironment.ReadSettings(context), new(context.Clock, context.Progress));
        if (options.Save is { } path)
            File.WriteAllBytes(path, ObservedJson.Write(cluster));
        var report = Auditor.Run(cluster, ignored, target);
        if (target is not null && report.Steps.IsEmpty)
            context.Note($"No agent is older than Consul {target}, so there is nothing to upgrade.");
        if (options.Format == "json")
            AuditFormats.WriteJson(report, context.Out);
        else if (options.Format == "markdown")
            AuditFormats.WriteMarkdown(report, context.Out);
        else
            new AuditTextFormat(report, context.UseColor(options.Color), context).Write();
        return report.Findings.Any(f => f.Severity >= threshold) || (failsIfNotChecked && !report.NotChecked.IsEmpty)
            ? ExitCode.GateFails
            : ExitCode.Ok;
    }

    private static ObservedCluster Load(string path) =>
        ObservedJson.Parse(Encoding.UTF8.GetBytes(InputFile.ReadText(path, MaxFileBytes).Text))
        ?? throw new InputException(
            $"{path} is not a file from `audit --save` of this version of ConsulGen. To check a running cluster, set "
                + "CONSUL_HTTP_ADDR and name no file."
        );

    private static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static (Severity Threshold, bool IncludesNotChecked) ParseFailOn(string text)
    {
        var severities = Enum.GetValues<Severity>().ToDictionary(FindingText.Describe);
        var words = Split(text);
        if (words.FirstOrDefault(w => w != NotChecked && !severities.ContainsKey(w)) is { } unknown)
            throw new InputException(
                $"--fail-on doesn't know \"{unknown}\". "
                    + Suggestion.DescribeChoices(unknown, [.. severities.Keys, NotChecked])
            );
        var threshold = words.Select(w => severities.GetValueOrDefault(w, Severity.Error)).Append(Severity.Error).Min();
        return (threshold, words.Contains(NotChecked));
    }

    private static HashSet<string> ParseIgnored(string text)
    {
        var ignored = Split(text).ToHashSet();
        var unknown = ignored.Select(item => item.Split(':')[0]).Except(CheckCatalog.Names).FirstOrDefault();
        if (unknown is null)
            return ignored;
        var close = Suggestion.ForArgument(unknown, [.. CheckCatalog.Names]);
        var help = close is null ? "Use a name from the report." : $"Did you mean \"{close}\"?";
        throw new InputException($"Unknown check \"{unknown}\". {help}");
    }

    private static ConsulVersion? ParseTarget(string? text)
    {
        if (text is null)
            return null;
        if (ConsulVersion.Parse(text) is { } version && ReleaseLine.Find(version) is not null)
            return version;
        throw new InputException($"--to needs a Consul version that ConsulGen knows, such as {ConsulVersion.Newest}.");
    }
}
