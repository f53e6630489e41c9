using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Reads secrets from this machine's environment, commands and files.</summary>
internal sealed class ExternalSecrets(Topology topology, CliContext context) : IExternalSecrets
{
    /// <summary>The limit for a secret or a password that a command prints.</summary>
    public const int MaxSecretBytes = 1024 * 1024;

    public string? ReadVariable(string name) => context.Variable(name);

    public string? ReadOperatorToken() => ConsulEnvironment.ReadToken(context.Variable);

    public IEnumerable<(Agent Agent, SecretValue Secret, string Value)> ReadAgentFiles(IReadOnlyDirectory directory)
    {
        var input = ImportInput.From([directory.Describe()]);
        var import = ImportResult.FromFiles(input.Files);
        // Such a file can have the secret that the cluster runs with.
        var unread = input.Unread.Where(file => MayHaveSecrets(file.Key));
        var broken = import.Notes.Where(n => n.Finding.Rule == ConfigText.SyntaxRule);
        broken = broken.Where(note => MayHaveSecrets(note.Finding.Span.Path));
        var reasons = unread.Select(file => file.Value).Concat(broken.Select(n => n.Position + n.Finding.Message));
        return reasons.FirstOrDefault() is { } reason
            ? throw new SecretsException($"Can't take the secrets from the agents' files. {reason}")
            : import.FindSecrets(topology);

        static bool MayHaveSecrets(string path) =>
            AgentCommand.IsConfigFile(path) || DiskEntry.Read(path).Kind == EntryKind.Directory;
    }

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
        var result = context.Progress.Pause(() => ExternalProgram.Run(start, maxBytes: MaxSecretBytes));
        if (result.ExitCode == ExternalProgram.TooMuchOutput)
            throw new SecretsException($"The command of the secret {secret.Name} has printed more than 1 MB.");
        return result.ExitCode == 0
            ? TextFile.Decode($"The output of the command of the secret {secret.Name}", result.Bytes)
            : throw new SecretsException(
                $"The command of the secret {secret.Name} failed with exit code {result.ExitCode}. To see why, run it "
                    + $"yourself in {directory}."
            );
    }
}
