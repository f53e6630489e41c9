using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The options of <c>check</c> and <c>plan</c> that decide the verdict and the exit code.</summary>
/// <param name="Output">The directory of the bundles.</param>
/// <param name="Today">Such as <c>2027-01-31</c>.</param>
internal sealed record GateSettings(string Output, string Today, Severity FailOn, bool DetailedExitCode)
{
    /// <summary>The Git revision to compare with. Null for no plan.</summary>
    public string? Base { get; init; }

    public Profile Profile { get; init; }

    /// <summary>The path of the file with known findings.</summary>
    public string? Baseline { get; init; }

    /// <summary>False if the team doesn't commit its bundles.</summary>
    public bool ComparesBundles { get; init; } = true;

    public bool AllowsDowngrade { get; init; }
}
