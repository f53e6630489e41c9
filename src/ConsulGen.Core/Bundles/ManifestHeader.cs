using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>The fields of a <see cref="Manifest"/> that say who has written it, and for which cluster.</summary>
public sealed record ManifestHeader
{
    /// <summary>The version of the ConsulGen that has written it.</summary>
    public string Version { get; private init; } = Manifest.OwnVersion;

    public int Format { get; private init; } = Manifest.OwnFormat;

    /// <summary>The <see cref="Inventories.Inventory.Path"/> of a bundle. Null for an export.</summary>
    public string? Inventory { get; init; }

    /// <summary>The <c>id</c> of a bundle's inventory. Empty if it has none.</summary>
    public string InventoryId { get; init; } = "";

    /// <summary>The <see cref="Topologies.ServerEndpoints"/> of a bundle's cluster. Empty for an export.</summary>
    public IReadOnlyList<string> Servers { get; init; } = [];

    /// <summary>Whether a newer ConsulGen wrote it. A suffix such as <c>-rc.1</c> is ignored.</summary>
    public bool IsFromNewerVersion => ParseRelease(Version) > ParseRelease(Manifest.OwnVersion);

    /// <summary>Reads the header of a manifest in UTF-8. It skips the paths, of which there can be 100,000.</summary>
    /// <returns>Null if the text is no manifest. One with a newer format has no servers.</returns>
    public static ManifestHeader? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            var fields = ReadFields(json);
            var header = new ManifestHeader
            {
                Version = $"{fields["consulgen"]}".Truncate(),
                Format = fields.TryGetValue("format", out var format) ? format.GetInt32() : Manifest.OwnFormat,
                Inventory = fields.TryGetValue("inventory", out var inventory) ? $"{inventory}" : null,
                InventoryId = fields.TryGetValue("inventory_id", out var id) ? $"{id}" : "",
            };
            if (header.Format > Manifest.OwnFormat || !fields.TryGetValue("servers", out var servers))
                return header;
            return header with { Servers = [.. servers.EnumerateArray().Select(server => $"{server}")] };
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return null;
        }
    }

    private static Dictionary<string, JsonElement> ReadFields(ReadOnlySpan<byte> json)
    {
        var fields = new Dictionary<string, JsonElement>();
        // Accept trailing commas, which are easily left when someone resolves a merge conflict by hand.
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { AllowTrailingCommas = true });
        while (reader.Read())
        {
            if (reader is not { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 })
                continue;
            var name = reader.GetString()!;
            if (name is "files" or "sha256")
                reader.Skip();
            else
                fields[name] = JsonElement.ParseValue(ref reader);
        }

        return fields;
    }

    private static Version? ParseRelease(string text) =>
        System.Version.TryParse(text.Split('-', '+')[0], out var release) ? release : null;
}
