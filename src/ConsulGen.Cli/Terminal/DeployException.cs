namespace ConsulGen.Cli;

/// <summary>A command can't prepare or deploy a bundle. The message tells the user why. The exit code is 1.</summary>
/// <param name="details">More lines, such as the output of another program.</param>
internal sealed class DeployException(string message, string details = "") : Exception(message)
{
    public string Details { get; } = details;
}
