using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>The options that <c>plan</c> and <c>check</c> share.</summary>
internal abstract class PlanningOptions : CommandOptions
{
    [Option("base", MetaValue = "REV", HelpText = "Compare with this Git commit, or with a branch's merge base.")]
    public string? Base { get; set; }

    [Option('o', "output", Default = DefaultOutput, MetaValue = "DIR", HelpText = "Directory of the bundles.")]
    public string Output { get; set; } = DefaultOutput;

    [Option(
        "detailed-exitcode",
        HelpText = "0 no change, 3 a deployment applies it, 4 you must also do something by hand, 1 blocked."
    )]
    public bool DetailedExitCode { get; set; }

    [Option(
        "today",
        MetaValue = "DATE",
        HelpText = "The date for expired acceptances and certificates, such as 2027-01-31. Default: today in UTC."
    )]
    public string? Today { get; set; }

    [Option(
        "fail-on",
        MetaValue = "LEVEL",
        Default = Severity.Error,
        HelpText = "Exit with 1 at this severity: error, warning or info. \"Not checked\" counts as a warning."
    )]
    public Severity FailOn { get; set; }

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }

    /// <exception cref="InputException">An option has a wrong value.</exception>
    public GateSettings ToSettings(CliContext context)
    {
        var today = Today ?? context.Today;
        if (!DateOnly.TryParseExact(today, "yyyy-MM-dd", out _))
            throw new InputException($"\"{today}\" is not a date such as 2027-01-31.");
        return new GateSettings(Output, today, FailOn, DetailedExitCode) { Base = Base };
    }
}
