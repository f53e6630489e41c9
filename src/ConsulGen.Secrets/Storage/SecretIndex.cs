using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The public <c>index.json</c>: whose secrets a directory has, and how to find and recognize each.</summary>
/// <param name="Cluster">The inventory's name.</param>
public sealed record SecretIndex(string Cluster, Guid Id, IDictionary<SecretReference, IndexEntry> Secrets)
{
    /// <summary>Increase it when a field is added, is removed, or gets another meaning.</summary>
    public const int OwnFormat = 3;

    [JsonPropertyOrder(-1)]
    public int Format { get; init; }

    /// <summary>True between <c>--rotate all</c> and <c>--drop-previous all</c>. Otherwise null.</summary>
    public bool? RotatesAll { get; init; }

    /// <summary>The primary datacenter of a separate cluster. Otherwise null.</summary>
    public string? Datacenter { get; init; }

    /// <summary>The inventory that made the secrets, as a path from their directory. Null if it is unknown.</summary>
    public string? Inventory { get; init; }

    /// <summary>That inventory's <c>id</c>. Null if it has never had one.</summary>
    public string? InventoryId { get; init; }

    /// <summary>The cluster's <see cref="ServerEndpoints"/> at the last update. Null if they are unknown.</summary>
    public string[]? Servers { get; init; }

    /// <summary>Whether a newer ConsulGen has written the text, in a format that this one doesn't know.</summary>
    public static bool HasNewerFormat(string json)
    {
        try
        {
            return JsonElement.Parse(json).TryGetProperty("format", out var format) && format.GetDouble() > OwnFormat;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <returns>Null if the text is damaged, has a newer format, or names a file outside of the directory.</returns>
    public static SecretIndex? TryParse(string json)
    {
        try
        {
            var index = JsonSerializer.Deserialize(json, SecretsJson.Strict.SecretIndex);
            if (index is not { Format: <= OwnFormat } || index.Servers?.Any(server => server is null) is true)
                return null;
            return index.Secrets.All(secret => IsValid(secret.Key, secret.Value)) ? index : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The relative paths of the files that have its current and previous values.</summary>
    public IEnumerable<string> ListFiles() =>
        Secrets.SelectMany(secret => secret.Value.ListValues(secret.Key), (_, value) => value.File).Distinct();

    /// <summary>Writes JSON with one line for each secret, so that Git never mixes the fields of two values.</summary>
    internal string Write()
    {
        var lines = Secrets
            .OrderBy(secret => SectionOf(secret.Key))
            .ThenBy(secret => secret.Key, SecretReference.Order)
            .Select(secret => FormatLine(secret.Key, secret.Value));
        var empty = this with { Secrets = new Dictionary<SecretReference, IndexEntry>() };
        var frame = JsonSerializer.Serialize(empty, SecretsJson.Strict.SecretIndex);
        var secrets = $"\"secrets\": {{\n{string.Join(",\n", lines)}\n  }}";
        return frame.Replace("\"secrets\": {}", secrets, StringComparison.Ordinal);
    }

    private static string FormatLine(SecretReference reference, IndexEntry entry)
    {
        var name = JsonSerializer.Serialize(reference.Text, SecretsJson.Strict.String);
        var fields = JsonSerializer.Serialize(entry, SecretsJson.Strict.IndexEntry);
        return $"    {name}: {string.Join(' ', fields.Split('\n', StringSplitOptions.TrimEntries))}";
    }

    /// <summary>
    /// Changes of neighboring lines conflict. So the hosts' tokens, such as <c>dc1.web1.agent</c>, stay away from those
    /// of people, and the last line, which has no comma, is always the same secret.
    /// </summary>
    private static int SectionOf(SecretReference reference)
    {
        if (reference.IsToken && reference.Name.Contains('.', StringComparison.Ordinal))
            return 0;
        return reference == SecretReference.StateKey ? 2 : 1;
    }

    private static bool IsValid(SecretReference reference, IndexEntry? entry)
    {
        if (entry?.Hash is null || reference.Text.Any(char.IsControl))
            return false;
        if (entry.Hash.Length < IndexEntry.FingerprintLength || !entry.Hash.All(char.IsAsciiHexDigit))
            return false;
        if (!entry.Lineage.All(IsFingerprint) || (entry.Previous is null) != (entry.PreviousFile is null))
            return false;
        return entry.ListValues(reference).All(value => IsInside(value.File) && IsSecretFile(value));

        static bool IsFingerprint(string text) =>
            text.Length == IndexEntry.FingerprintLength && text.All(char.IsAsciiHexDigit);
    }

    /// <summary>
    /// Whether a value is in its own file or in a table. The index must name no other file, because a run deletes a
    /// table that has no more values.
    /// </summary>
    private static bool IsSecretFile(StoredValue value) => value.HasOwnFile || SecretStore.IsTable(value.File);

    private static bool IsInside(string path) =>
        !path.Any(c => c == '\\' || char.IsControl(c)) && path.Split('/').All(name => name is not ("" or "." or ".."));
}

/// <summary>What the index says about one secret.</summary>
/// <param name="Created">When the directory got this value, in UTC.</param>
public sealed record IndexEntry(DateTime Created)
{
    /// <summary>A value's fingerprint is the start of its <see cref="Hash"/>, with this many digits.</summary>
    public const int FingerprintLength = 16;

    /// <summary>The table that has the value. Null if the reference names the file.</summary>
    public string? File { get; init; }

    /// <summary>The hash of the value in UTF-8, in hex. Null for the user's own values, which can be guessed.</summary>
    public string? Sha256 { get; init; }

    /// <summary>For the user's own values: the hash of their table's secret salt and the value.</summary>
    public string? Salted { get; init; }

    public DateTime? NotBefore { get; init; }

    public DateTime? Expires { get; init; }

    /// <summary>The fingerprints of all earlier values, oldest first, with spaces. Null for the first value.</summary>
    public string? Replaces { get; init; }

    /// <summary>The hash of the value before a rotation, until that value is dropped.</summary>
    public string? Previous { get; init; }

    /// <summary>The table that has the previous value.</summary>
    public string? PreviousFile { get; init; }

    /// <summary>
    /// An encrypted token has the accessor ID that a deployment gives it. The engine finds it in Consul by that ID,
    /// without decrypting it.
    /// </summary>
    public Guid? Accessor { get; init; }

    /// <summary>
    /// A token or a host's key has a hash of <see cref="Hash"/>, <see cref="Accessor"/> and the encrypted file. While
    /// it and <see cref="Vault"/> stay the same, nothing has to decrypt the file to check it.
    /// </summary>
    public string? Encrypted { get; init; }

    /// <summary>
    /// The hash of the encrypted <c>state.key</c> at that check. Each update decrypts that file, and a new password
    /// changes it.
    /// </summary>
    public string? Vault { get; init; }

    /// <summary>
    /// A host's certificate has a hash of all inputs of its last verification. While it stays the same, nothing
    /// has to parse the certificate or its key.
    /// </summary>
    public string? Verified { get; init; }

    [JsonIgnore]
    public string Hash => Sha256 ?? Salted!;

    /// <summary>
    /// The fingerprints of the earlier values and of this one. A deployment replaces only a value that is among them.
    /// </summary>
    [JsonIgnore]
    public string[] Lineage => [.. Replaces?.Split(' ') ?? [], Hash[..FingerprintLength]];

    /// <summary>Returns this entry as the successor of another one, which can have the same value.</summary>
    internal IndexEntry InheritLineage(IndexEntry? earlier)
    {
        if (earlier is null)
            return this;
        var inherited = earlier.Hash == Hash ? earlier.Lineage[..^1] : earlier.Lineage;
        string[] replaced = [.. inherited, .. Lineage[..^1].Except(inherited)];
        return this with { Replaces = replaced.Length == 0 ? null : string.Join(' ', replaced) };
    }

    /// <summary>Whether this value has replaced the other one, maybe through several rotations.</summary>
    public bool IsNewerThan(IndexEntry other) =>
        Lineage.Length > other.Lineage.Length && Lineage.Contains(other.Lineage[^1]);

    internal StoredValue Locate(SecretReference reference) => new(reference, File ?? reference.GroupOrFile, Hash);

    internal StoredValue? LocatePrevious(SecretReference reference) =>
        Previous is null ? null : new(reference, PreviousFile!, Previous);

    /// <summary>The current value, and the previous one if there is one.</summary>
    internal StoredValue[] ListValues(SecretReference reference) =>
        LocatePrevious(reference) is { } previous ? [Locate(reference), previous] : [Locate(reference)];
}

/// <summary>Where the current or the previous value of a secret is, and its hash.</summary>
internal sealed record StoredValue(SecretReference Reference, string File, string Hash)
{
    /// <summary>False if the value is in a table.</summary>
    public bool HasOwnFile => File == Reference.Text;
}

/// <summary>Reads the index's keys as references. <see cref="SecretIndex.Write"/> writes them.</summary>
internal sealed class SecretReferenceConverter : JsonConverter<SecretReference>
{
    public override SecretReference Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    public override SecretReference ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type type,
        JsonSerializerOptions options
    ) => Read(ref reader, type, options);

    public override void Write(Utf8JsonWriter writer, SecretReference value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Text);
}

[JsonSerializable(typeof(SecretIndex))]
[JsonSerializable(typeof(SecretIndexHeader))]
[JsonSerializable(typeof(Dictionary<string, string>), TypeInfoPropertyName = "Table")]
internal sealed partial class SecretsJson : JsonSerializerContext
{
    public static SecretsJson Strict { get; } =
        new(
            new JsonSerializerOptions
            {
                AllowDuplicateProperties = false,
                Converters = { new SecretReferenceConverter() },
                DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                NewLine = "\n",
                PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
                RespectNullableAnnotations = true,
                RespectRequiredConstructorParameters = true,
                // An update would delete a field that it doesn't know.
                UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
                WriteIndented = true,
            }
        );
}
