using System.Text.Json.Serialization;
using ConsulGen.Core.Text;

namespace ConsulGen.Secrets;

/// <summary>The fields of a <see cref="SecretIndex"/> that say whose secrets a directory has.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
public sealed record SecretIndexHeader(
    string Cluster,
    int Format = 0,
    string? Inventory = null,
    string? InventoryId = null,
    string[]? Servers = null
)
{
    /// <summary>Reads our side of merge conflicts. It skips the secrets, of which each host has several.</summary>
    /// <returns>Null if the text is damaged, or has a newer format.</returns>
    internal static SecretIndexHeader? TryParse(string json)
    {
        try
        {
            var ours = ConflictMarkers.AreIn(json) ? ConflictMarkers.ReadOurs(json) : json;
            var header = JsonSerializer.Deserialize(ours, SecretsJson.Strict.SecretIndexHeader);
            var hasNullServer = header?.Servers?.Any(server => server is null) is true;
            return header is { Format: <= SecretIndex.OwnFormat } && !hasNullServer ? header : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
