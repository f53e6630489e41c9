using System.Buffers.Text;
using System.Diagnostics;
using System.Security.Cryptography;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Checks, takes over, creates and rotates the secrets that are one line of text.</summary>
internal sealed class SecretValues(ClusterUpdate update)
{
    private const int GossipKeyBytes = 32;
    private const int PasswordLength = 8;
    private const string PasswordCharacters = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    private readonly SecretStore _store = update.Store;

    /// <exception cref="SecretsException">The value is wrong or lost.</exception>
    public void Update(RequiredValue required)
    {
        var reference = required.Reference;
        var offered = FindOffered(required) ?? FindCollected(required);
        if (offered is null && !update.Rotates(reference) && _store.IsUnchanged(reference))
            return;
        var stored = _store.Get(reference)?.TrimEnd('\r');
        if (update.Rotates(reference))
        {
            Rotate(required, stored, offered);
            return;
        }

        // A running cluster can have tokens that aren't UUIDs.
        var isChecked = stored is null || _store.Matches(reference, stored);
        if (!isChecked && FindMistake(required.Kind, stored!) is { } mistake)
            throw _store.Damaged(reference, mistake);
        var isIndexed = _store.Entries.ContainsKey(reference);
        if (stored is not null && _store.Differs(reference, stored))
            throw update.Differs(reference, required.Name);
        if (offered is var (value, origin) && (stored is null ? _store.Differs(reference, value) : stored != value))
            throw new SecretsException(
                $"{origin} has another value than {_store.Describe(reference)}. To replace the secret on purpose, add "
                    + $"{update.RotateOption(required.Name)}."
            );
        if (isIndexed && stored is null && offered is null)
            throw update.Lost(reference, required.Kind == SecretKind.ManagementToken ? null : required.Name);

        var found = stored ?? offered?.Value;
        if (
            found is null
            && required.Kind is not (SecretKind.Token or SecretKind.StateKey or SecretKind.Given)
            && !update.MayCreate(reference)
        )
            return;
        _store.Set(reference, found ?? Create(required));
        if (!isIndexed || stored is null)
            Report(found is null ? "created" : "taken over", required);
    }

    private void Rotate(RequiredValue required, string? stored, (string Value, string Origin)? offered)
    {
        var reference = required.Reference;
        if (offered is var (same, origin) && _store.Matches(reference, same))
            throw new SecretsException(
                $"{origin} still has the current value of {required.Name}. Change it there first."
            );
        var value = offered?.Value;
        if (stored is not null && _store.Matches(reference, stored))
            _store.KeepPrevious(reference, stored);
        else if (stored is not null && FindMistake(required.Kind, stored) is null)
            value ??= stored;
        else if (value is null && required.Kind == SecretKind.ManagementToken)
            throw new SecretsException(
                $"Only a management token can create another one. Put one that works into {_store.Describe(reference)}."
            );
        _store.Set(reference, value ?? Create(required));
        Report("rotated", required);
    }

    private void Report(string action, RequiredValue required)
    {
        if (required.Kind == SecretKind.Token)
            update.Report(action, "ACL token", required.Name);
        else
            update.Report(action, required.Name);
    }

    /// <summary>The value in the source that the inventory names, or in the directory of <c>--from</c>.</summary>
    private (string Value, string Origin)? FindOffered(RequiredValue required)
    {
        var (value, origin) = required.Definition switch
        {
            { Source: SecretSource.Environment, Text: var name } when update.Run.Variable(name) is [_, ..] text => (
                text,
                $"The variable {name}"
            ),
            { Source: SecretSource.Command } secret => (RunCommand(secret), $"The command of the secret {secret.Name}"),
            _ => (update.Source?.Get(required.Reference), update.Source?.Describe(required.Reference)),
        };
        if (value?.TrimEnd('\r', '\n') is not { } line)
            return null;
        return FindMistake(required.Kind, line) is { } mistake
            ? throw new SecretsException($"{origin} gives a value that {mistake}.")
            : (line, origin!);
    }

    /// <summary>The value that the agents below <c>--from</c> run with, or the operator's management token.</summary>
    private (string Value, string Origin)? FindCollected(RequiredValue required)
    {
        if (update.Run.Collected is not { } collected)
            return null;
        var origin = $"An agent in {update.Run.Request.From}";
        var values = collected[update.Qualify(required.Reference)].Distinct().ToList();
        if (values.Count > 1)
            throw new SecretsException(
                $"The agents in {update.Run.Request.From} have different values for {required.Name}. Put the right "
                    + $"one into {update.Source?.Describe(required.Reference)}."
            );
        var own = ConnectionSettings.ReadToken(update.Run.Variable);
        if (values is [] && required.Kind == SecretKind.ManagementToken && _store.Get(required.Reference) is null)
        {
            origin = "The variable CONSUL_HTTP_TOKEN";
            values = own is [_, ..] ? [own] : [];
        }
        if (values is not [var value])
            return null;
        return FindMistake(required.Kind == SecretKind.GossipKey ? required.Kind : SecretKind.Given, value) is { } fault
            ? throw new SecretsException($"{origin} has a value for {required.Name} that {fault}.")
            : (value, origin);
    }

    /// <summary>The command's own messages aren't shown, because they can contain the secret.</summary>
    private string RunCommand(SecretDefinition secret)
    {
        var directory = Path.GetFullPath(InventoryInput.DirectoryOf(secret.Span.Source!.Location));
        var program = secret.Command[0].Contains('/', StringComparison.Ordinal)
            ? Path.GetFullPath(secret.Command[0], directory)
            : secret.Command[0];
        var start = new ProcessStartInfo(program, secret.Command[1..]) { WorkingDirectory = directory };
        // It can ask for a password.
        var result = update.Run.Progress.Pause(() => ExternalProgram.Run(start));
        return result.ExitCode == 0
            ? result.Output
            : throw new SecretsException(
                $"The command of the secret {secret.Name} failed with exit code {result.ExitCode}. To see why, run it "
                    + $"yourself in {directory}."
            );
    }

    private static string Create(RequiredValue required) =>
        required.Kind switch
        {
            SecretKind.Given when required.Definition?.Source != SecretSource.Environment => throw new SecretsException(
                $"Somebody else issues the token {required.Name}. Put it into DIRECTORY/{SecretFiles.Tokens}, and add "
                    + "--from DIRECTORY to `consulgen secrets`."
            ),
            SecretKind.Given => throw new SecretsException(
                $"Set {required.Definition?.Text} in the environment, as the inventory says."
            ),
            SecretKind.GossipKey => Convert.ToBase64String(RandomNumberGenerator.GetBytes(GossipKeyBytes)),
            SecretKind.Password => RandomNumberGenerator.GetString(PasswordCharacters, PasswordLength),
            _ => NewUuid(),
        };

    /// <summary>A version 4 UUID from the system's generator for keys.</summary>
    private static string NewUuid()
    {
        var bytes = RandomNumberGenerator.GetBytes(16);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true).ToString();
    }

    /// <summary>What is wrong with a value, as the end of a sentence; null if nothing is.</summary>
    private static string? FindMistake(SecretKind kind, string value) =>
        kind switch
        {
            _ when value.Length == 0 => "is empty",
            _ when value.Any(char.IsControl) => "has more than one line",
            SecretKind.GossipKey when !IsGossipKey(value) => "is not a gossip key (16, 24 or 32 bytes in Base64)",
            SecretKind.Token or SecretKind.ManagementToken when !IsUuid(value) => "is not a UUID",
            _ => null,
        };

    // Both parsers skip spaces, and Consul doesn't.
    private static bool IsUuid(string value) => !value.Contains(' ') && Guid.TryParseExact(value, "D", out _);

    private static bool IsGossipKey(string value) =>
        !value.Contains(' ') && Base64.IsValid(value, out var length) && length is 16 or 24 or 32;
}
