using System.Buffers.Text;
using System.Security.Cryptography;

namespace ConsulGen.Cli;

/// <summary>Finds the value of each secret, or creates it.</summary>
/// <param name="source">The directory to take secrets over from; null if there is none.</param>
/// <param name="isNewCluster">No host has a gossip key, management token or password yet, so new ones break
/// nothing.</param>
/// <param name="variable">The value of an environment variable; null if it is not set.</param>
internal sealed class SecretValues(
    SecretsDirectory directory,
    SecretsDirectory? source,
    bool isNewCluster,
    Func<string, string?> variable
)
{
    public const string Created = "created";

    private const int GossipKeyBytes = 32;
    private const int PasswordLength = 8;
    private const string PasswordCharacters = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    /// <summary>What a running cluster has and only the user can bring: "gossip_key".</summary>
    public List<string> MissingClusterSecrets { get; } = [];

    /// <summary>Environment variables that the user has to set.</summary>
    public SortedSet<string> MissingVariables { get; } = new(StringComparer.Ordinal);

    /// <summary>Other mistakes, one sentence each.</summary>
    public List<string> Problems { get; } = [];

    /// <param name="Origin"><see cref="Created"/>, "taken over" or "replaced"; null if nothing has changed.</param>
    public readonly record struct ResolvedSecret(string Value, string? Origin);

    /// <returns>Null if the value is missing or wrong, which is then in one of the lists.</returns>
    public ResolvedSecret? Find(RequiredValue required)
    {
        var known = required.Files.Select(f => ReadFrom(directory, f)).FirstOrDefault(v => v is not null);
        var former = known is null || IsClusterWide(required) ? FindInSource(required) : null;
        if (known is not null && former is not null && known != former)
        {
            Problems.Add($"The directory already has another {required.Name} than --from. Delete the wrong one.");
            return null;
        }

        var given = required.Literal ?? ReadVariable(required);
        if ((given ?? known ?? former) is not { } value)
            return Create(required);
        if (FindMistake(required, value) is { } mistake)
        {
            var source = given is not null && required.Variable is not null ? $" ({required.Variable})" : "";
            Problems.Add($"{required.Name}{source} {mistake}.");
            return null;
        }

        return new ResolvedSecret(
            value,
            value == known ? null
                : known is not null ? "replaced"
                : "taken over"
        );
    }

    private static string? ReadFrom(SecretsDirectory directory, SecretFile file) =>
        directory.Read(file.Path) is { } text ? file.Read(text) : null;

    private string? ReadVariable(RequiredValue required) =>
        required.Variable is { } name && variable(name) is { Length: > 0 } value ? value.TrimEnd('\r', '\n') : null;

    private static bool IsClusterWide(RequiredValue required) =>
        required.Kind is SecretKind.GossipKey or SecretKind.ManagementToken or SecretKind.Password;

    private ResolvedSecret? Create(RequiredValue required)
    {
        if (required.Kind == SecretKind.Given)
        {
            if (required.Variable is { } name)
                MissingVariables.Add(name);
            else
                Problems.Add($"The inventory doesn't say where the secret {required.Name} comes from.");
            return null;
        }

        if (IsClusterWide(required) && !isNewCluster)
        {
            MissingClusterSecrets.Add(required.Name);
            return null;
        }

        var value = required.Kind switch
        {
            SecretKind.GossipKey => Convert.ToBase64String(RandomNumberGenerator.GetBytes(GossipKeyBytes)),
            SecretKind.Password => RandomNumberGenerator.GetString(PasswordCharacters, PasswordLength),
            _ => NewUuid(),
        };
        return new ResolvedSecret(value, Created);
    }

    /// <summary>A version 4 UUID from the system's generator for keys.</summary>
    private static string NewUuid()
    {
        var bytes = RandomNumberGenerator.GetBytes(16);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true).ToString();
    }

    private string? FindInSource(RequiredValue required)
    {
        if (source is null)
            return null;
        foreach (var file in required.Files)
            if (ReadFrom(source, file) is { } value)
                return value;
        // Earlier bundles had no rootfs directory.
        return required
            .FormerFiles.Concat(required.Files.Select(f => OldSecretPath.Find(f.Path)))
            .Select(p => source.Read(p) is { } text ? SecretFile.FirstLine(text) : null)
            .FirstOrDefault(v => v is not null);
    }

    /// <summary>What is wrong with a value, as the end of a sentence; null if nothing is.</summary>
    private static string? FindMistake(RequiredValue required, string value) =>
        required.Kind switch
        {
            _ when value.Any(char.IsControl) => "has more than one line",
            SecretKind.GossipKey when !IsGossipKey(value) => "is not a gossip key: create one with consulgen keygen",
            SecretKind.Token when !Guid.TryParseExact(value, "D", out _) => "is not a UUID, which Consul requires",
            _ => null,
        };

    private static bool IsGossipKey(string value) =>
        Base64.IsValid(Encoding.UTF8.GetBytes(value), out var length) && length is 16 or 24 or 32;
}

/// <summary>The paths of secrets in earlier bundles, which ca.sh and bootstrap.sh created.</summary>
internal static class OldSecretPath
{
    private const string Root = "/rootfs/";

    /// <summary>Such as <c>hosts/dc1/web1/etc/…</c> for <c>hosts/dc1/web1/rootfs/etc/…</c>.</summary>
    public static string Find(string path)
    {
        var root = path.IndexOf(Root, StringComparison.Ordinal);
        return root < 0 ? path : path[..root] + path[(root + Root.Length - 1)..];
    }
}
