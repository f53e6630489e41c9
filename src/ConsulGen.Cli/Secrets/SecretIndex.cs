using System.Text.Encodings.Web;
using System.Text.Json.Serialization;

namespace ConsulGen.Cli;

/// <summary><c>index.json</c>: whose secrets a directory has, and how to recognize each. It is public.</summary>
/// <param name="Cluster">The inventory's name.</param>
/// <param name="Secrets">By reference.</param>
internal sealed record SecretIndex(string Cluster, Guid Id, SortedDictionary<string, IndexEntry> Secrets)
{
    /// <summary>The primary datacenter of a separate cluster. Otherwise null.</summary>
    public string? Datacenter { get; init; }

    /// <summary>The addresses of the servers. They tell inventories apart that have the default name.</summary>
    public string[]? Servers { get; init; }
}

/// <param name="Created">When the directory got this value, in UTC.</param>
internal sealed record IndexEntry(DateTime Created)
{
    /// <summary>Of the value in UTF-8, in hex. Null in <c>values.json</c>, whose values someone could guess.</summary>
    public string? Sha256 { get; init; }

    /// <summary>For <c>values.json</c>: the hash of that file's secret salt and the value.</summary>
    public string? Salted { get; init; }

    public DateTime? NotBefore { get; init; }

    public DateTime? Expires { get; init; }

    /// <summary>The hash of the value in <c>previous.json</c>.</summary>
    public string? Previous { get; init; }

    /// <summary>The hash of a host's encrypted key. While it stays the same, nothing has to decrypt the key.</summary>
    public string? Encrypted { get; init; }

    /// <summary>
    /// Of a host's certificate: a hash of all that its last verification depended on. While it stays the same, nothing
    /// has to parse the certificate or its key.
    /// </summary>
    public string? Verified { get; init; }
}

[JsonSerializable(typeof(SecretIndex))]
[JsonSerializable(typeof(SortedDictionary<string, string>), TypeInfoPropertyName = "Table")]
internal sealed partial class SecretsJson : JsonSerializerContext
{
    public static SecretsJson Strict { get; } =
        new(
            new JsonSerializerOptions
            {
                AllowDuplicateProperties = false,
                DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                NewLine = "\n",
                PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
                RespectNullableAnnotations = true,
                RespectRequiredConstructorParameters = true,
                WriteIndented = true,
            }
        );
}
