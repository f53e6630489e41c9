namespace ConsulGen.Cli;

/// <summary>The answer to a preview of the engine.</summary>
internal sealed record Confirmation(bool IsConfirmed)
{
    public static Confirmation Declined { get; } = new(IsConfirmed: false);

    /// <summary>The <see cref="PlanGate.Approvals"/> of a command that deploys the bundle.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];
}
