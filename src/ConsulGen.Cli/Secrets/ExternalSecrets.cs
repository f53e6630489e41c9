using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Reads secrets from this machine's environment, commands and files.</summary>
internal sealed class ExternalSecrets(Topology topology, CliContext context) : IExternalSecrets
{
    public string? ReadVariable(string name) => context.Variable(name);

    public string? ReadOperatorToken() => ConsulEnvironment.ReadToken(context.Variable);

    public IEnumerable<(Agent Agent, SecretValue Secret, string Value)> ReadAgentFiles(IReadOnlyDirectory directory) =>
        ImportResult.FromFiles(ImportInput.From([directory.Describe()]).Files).FindSecrets(topology);

    /// <summary>
    /// Returns the output of the secret's command. Its error messages aren't shown, because they can contain the
    /// secret.
    /// </summary>
    public string RunCommand(SecretDefinition secret)
    {
        var directory = Path.GetFullPath(InventoryInput.DirectoryOf(secret.Span.Source!.Location));
        var program = secret.Command[0].Contains('/', StringComparison.Ordinal)
            ? Path.GetFullPath(secret.Command[0], directory)
            : secret.Command[0];
        var start = new ProcessStartInfo(program, secret.Command[1..]) { WorkingDirectory = directory };
        // The command can ask for a password.
        var result = context.Progress.Pause(() => ExternalProgram.Run(start));
        return result.ExitCode == 0
            ? result.Output
            : throw new SecretsException(
                $"The command of the secret {secret.Name} failed with exit code {result.ExitCode}. To see why, run it "
                    + $"yourself in {directory}."
            );
    }
}
