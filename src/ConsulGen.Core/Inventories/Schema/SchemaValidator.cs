using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using Newtonsoft.Json.Linq;

namespace ConsulGen.Core.Inventories;

/// <summary>Checks an inventory against the published schema.</summary>
public static class SchemaValidator
{
    /// <summary>Reading its parts takes longer than validating a small inventory, and isn't thread-safe.</summary>
    private static readonly ThreadLocal<InventorySchema> Schema = new(() => new InventorySchema());

    /// <summary>Reports each mistake that NJsonSchema finds.</summary>
    public static void Validate(YamlMapping root, FindingBag findings)
    {
        using var reader = new YamlJsonReader(root);
        var token = JToken.Load(reader);
        var schema = Schema.Value!.Root;
        foreach (var error in schema.Validate(token))
            new SchemaFindings(schema, reader, findings).Report(error);
    }
}
