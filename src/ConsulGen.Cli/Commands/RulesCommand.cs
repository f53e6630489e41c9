using CommandLine;

namespace ConsulGen.Cli;

[CommandGroup("Reference")]
[Verb("rules", HelpText = "List all rules and risks.")]
internal sealed class RulesOptions : CommandOptions
{
    [Option(
        "profile",
        Default = Profile.Default,
        HelpText = "Show the severities of this profile: default, dev or production."
    )]
    public Profile Profile { get; set; }
}

internal static class RulesCommand
{
    public static int Run(RulesOptions options, CliContext context)
    {
        var rules = RuleCatalog
            .All.Values.Select(r => (r.Name, Level: LevelOf(ProfileCatalog.SeverityOf(r, options.Profile)), r.Title))
            .ToList();
        var risks = RiskCatalog.Rules.Select(r => (r.Name, Level: FindingText.Describe(r.Severity), r.Title)).ToList();
        var width = rules.Concat(risks).Max(r => r.Name.Length);
        context.Out.WriteLine("Rules of `lint`: mistakes in an inventory");
        foreach (var (name, level, title) in rules)
            context.Out.WriteLine($"{name.PadRight(width)}  {level,-9}  {title}");
        context.Out.WriteLine();
        context.Out.WriteLine("Risks of `plan`: what a change does to a running cluster");
        foreach (var (name, level, title) in risks)
            context.Out.WriteLine($"{name.PadRight(width)}  {level,-9}  {title}");
        return ExitCode.Ok;

        static string LevelOf(Severity? severity) => severity is { } level ? FindingText.Describe(level) : "off";
    }
}
