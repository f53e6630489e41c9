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
        var schema = Schema.Value!.Root;
        // Hosts mostly repeat each other's form. Only a mistake needs all of them, to be found at each position.
        using var sample = new YamlJsonReader(SchemaSample.Create(root, schema));
        if (schema.Validate(JToken.Load(sample)).Count == 0)
            return;
        using var reader = new YamlJsonReader(root);
        foreach (var error in schema.Validate(JToken.Load(reader)))
            new SchemaFindings(schema, reader, findings).Report(error);
    }
}
