using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Something outside of the inventory that the gate must report, such as an outdated bundle.</summary>
/// <param name="Advice">How to fix it. It ends with a colon if a <see cref="Command"/> follows.</param>
internal sealed record GateProblem(GateRule Rule, string Message, string Advice)
{
    private const int MaxDetails = 10;

    /// <summary>A line for a shell that fixes it, or null if there is none.</summary>
    public string? Command { get; init; }

    /// <summary>A line for each file or secret.</summary>
    public ImmutableArray<string> Details { get; init; } = [];

    /// <summary>An error blocks the gate. With a warning, the verdict is "Not checked".</summary>
    public Severity Severity { get; init; } = Severity.Error;

    public Decision Decision =>
        new(Severity == Severity.Error ? Verdict.Blocked : Verdict.NotChecked, Rule.Title + ".");

    public string Help => Command is null ? Advice : $"{Advice} {Command}";

    /// <summary>The first details, and the number of the others.</summary>
    public IEnumerable<string> ShortDetails =>
        Details.Length <= MaxDetails + 1
            ? Details
            : Details.Take(MaxDetails).Append($"And {Details.Length - MaxDetails} more.");

    public Finding ToFinding() => new(Rule.Name, Severity, SourceSpan.None, Message, Help);
}
