using System.Buffers.Text;
using System.Security.Cryptography;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Checks, takes over, creates and rotates the secrets that are one line of text.</summary>
internal sealed class ValueUpdater(UpdateContext context, UpdateLog log)
{
    private const int GossipKeyBytes = 32;
    private const int PasswordLength = 8;
    private const string PasswordCharacters = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    private readonly SecretStore _store = context.Store;
    private readonly IExternalSecrets _external = context.Request.External;

    /// <returns>False if the secret is missing, and a running cluster may already have one.</returns>
    /// <exception cref="SecretsException">The value is wrong or lost.</exception>
    public bool TryUpdate(RequiredValue required)
    {
        var reference = required.Reference;
        var offered = FindOffered(required) ?? FindInAgentFiles(required);
        if (offered is null && !context.ShouldRotate(reference) && _store.IsUnchanged(reference))
            return true;
        var stored = _store.Get(reference)?.TrimEnd('\r');
        if (context.ShouldRotate(reference))
        {
            Rotate(required, stored, offered);
            return true;
        }

        // A running cluster can have tokens that aren't UUIDs.
        var isChecked = stored is null || _store.Matches(reference, stored);
        if (!isChecked && FindError(required.Kind, stored!) is { } error)
            throw _store.Damaged(reference, error);
        var isIndexed = _store.Entries.ContainsKey(reference);
        if (stored is not null && _store.Differs(reference, stored))
            throw context.CreateMismatchError(reference, required.Name);
        if (offered is var (value, origin) && (stored is null ? _store.Differs(reference, value) : stored != value))
            throw new SecretsException(
                $"{origin} has another value than {_store.Describe(reference)}. To replace the secret on purpose, add "
                    + $"{context.FormatRotateOption(required.Name)}."
            );
        var rotateName = required.Kind == SecretKind.ManagementToken ? null : required.Name;
        if (isIndexed && stored is null && offered is null)
            throw context.CreateLostError(reference, rotateName);

        var found = stored ?? offered?.Value;
        var isShared = required.Kind is not (SecretKind.Token or SecretKind.StateKey or SecretKind.Given);
        if (found is null && isShared && !context.MayCreateSharedSecrets)
            return false;
        _store.Set(reference, found ?? Create(required));
        if (!isIndexed || stored is null)
            LogChange(found is null ? SecretAction.Created : SecretAction.TakenOver, required);
        return true;
    }

    private void Rotate(RequiredValue required, string? stored, (string Value, string Origin)? offered)
    {
        var reference = required.Reference;
        if (offered is var (offeredValue, origin) && _store.Matches(reference, offeredValue))
            throw new SecretsException(
                $"{origin} still has the current value of {required.Name}. Change it there first."
            );
        var value = offered?.Value;
        if (stored is not null && _store.Matches(reference, stored))
            _store.KeepPrevious(reference, stored);
        else if (stored is not null && FindError(required.Kind, stored) is null)
            value ??= stored;
        else if (value is null && required.Kind == SecretKind.ManagementToken)
            throw new SecretsException(
                $"Only a management token can create another one. Put one that works into {_store.Describe(reference)}."
            );
        _store.Set(reference, value ?? Create(required));
        LogChange(SecretAction.Rotated, required);
    }

    private void LogChange(SecretAction action, RequiredValue required)
    {
        if (required.Kind == SecretKind.Token)
            log.AddChange(action, "ACL token", required.Name);
        else
            log.AddChange(action, required.Name);
    }

    /// <summary>The value in the source that the inventory names, or in the directory of <c>--from</c>.</summary>
    private (string Value, string Origin)? FindOffered(RequiredValue required)
    {
        var (value, origin) = required.Definition switch
        {
            { Source: SecretSource.Environment, Text: var name } when _external.ReadVariable(name) is [_, ..] text => (
                text,
                $"The variable {name}"
            ),
            { Source: SecretSource.Command } secret => (
                _external.RunCommand(secret),
                $"The command of the secret {secret.Name}"
            ),
            _ => (context.Source?.Get(required.Reference), context.Source?.Describe(required.Reference)),
        };
        if (value?.TrimEnd('\r', '\n') is not { } line)
            return null;
        return FindError(required.Kind, line) is { } error
            ? throw new SecretsException($"{origin} gives a value that {error}.")
            : (line, origin!);
    }

    /// <summary>The value that the agents below <c>--from</c> run with, or the operator's management token.</summary>
    private (string Value, string Origin)? FindInAgentFiles(RequiredValue required)
    {
        if (context.AgentValues is not { } agentValues)
            return null;
        var directory = context.Request.From!.Describe();
        var origin = $"An agent in {directory}";
        var values = agentValues[required.Reference].Distinct().ToList();
        if (values.Count > 1)
            throw new SecretsException(
                $"The agents in {directory} have different values for {required.Name}. Put the right "
                    + $"one into {context.Source?.Describe(required.Reference)}."
            );
        var operatorToken = _external.ReadOperatorToken();
        if (values is [] && required.Kind == SecretKind.ManagementToken && _store.Get(required.Reference) is null)
        {
            origin = "The variable CONSUL_HTTP_TOKEN";
            values = operatorToken is [_, ..] ? [operatorToken] : [];
        }
        if (values is not [var value])
            return null;
        return FindError(required.Kind == SecretKind.GossipKey ? required.Kind : SecretKind.Given, value) is { } error
            ? throw new SecretsException($"{origin} has a value for {required.Name} that {error}.")
            : (value, origin);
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
            _ => CreateUuid().ToString(),
        };

    /// <summary>A version 4 UUID from the system's generator for keys.</summary>
    public static Guid CreateUuid()
    {
        var bytes = RandomNumberGenerator.GetBytes(16);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>What is wrong with a value, as the end of a sentence; null if nothing is.</summary>
    private static string? FindError(SecretKind kind, string value) =>
        kind switch
        {
            _ when value.Length == 0 => "is empty",
            _ when value.AsSpan().ContainsAny('\n', '\r') => "has more than one line",
            _ when FindStrayCharacter(value) is { } stray => $"contains {stray}",
            SecretKind.GossipKey when !IsGossipKey(value) => "is not a gossip key (16, 24 or 32 bytes in Base64)",
            SecretKind.Token or SecretKind.ManagementToken when !IsUuid(value) => "is not a UUID",
            _ => null,
        };

    /// <summary>Describes a character that copying and pasting has added, and that nobody sees in a secret.</summary>
    private static string? FindStrayCharacter(string value)
    {
        if (value[0] == ' ' || value[^1] == ' ')
            return "a space at its start or end";
        foreach (var (index, c) in value.Index())
        {
            var isEnclosingQuote = c is '“' or '”' or '‘' or '’' && (index == 0 || index == value.Length - 1);
            var isInvisible = char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format;
            if (isEnclosingQuote || isInvisible || (c != ' ' && char.IsWhiteSpace(c)))
                return LookalikeCharacters.Describe(c);
            if (c == '\ufffd')
                return "bytes that aren't UTF-8";
        }

        return null;
    }

    // Both parsers skip spaces, and Consul doesn't.
    private static bool IsUuid(string value) =>
        !value.Contains(' ', StringComparison.Ordinal) && Guid.TryParseExact(value, "D", out _);

    private static bool IsGossipKey(string value) =>
        !value.Contains(' ', StringComparison.Ordinal)
        && Base64.IsValid(value, out var length)
        && length is 16 or 24 or 32;
}
