using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>What ties an inventory to its deployment state, and to its cluster.</summary>
/// <param name="Id">Tells inventories with the same name apart. Empty if it has none.</param>
/// <param name="ImportedFrom">The start of each ID that the cluster had when it was imported.</param>
public sealed record InventoryIdentity(string Id, ImmutableArray<string> ImportedFrom)
{
    /// <summary>Reads <c>id</c> and <c>imported_from</c>. The schema reports values of other types.</summary>
    public static InventoryIdentity Read(YamlMapping root) =>
        new(
            root["id"] is YamlScalar { IsNull: false } id ? id.Text : "",
            [.. ((root["imported_from"] as YamlSequence)?.Items ?? []).OfType<YamlScalar>().Select(item => item.Text)]
        );
}
