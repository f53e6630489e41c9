using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using Newtonsoft.Json.Linq;
using NJsonSchema.Validation;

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
        using var sample = new YamlJsonReader(SchemaSample.Create(root, schema), isExpanded: false);
        if (!ListErrors(schema.Validate(JToken.Load(sample)), sample).Any())
            return;
        using var reader = new YamlJsonReader(root, isExpanded: false);
        foreach (var error in ListErrors(schema.Validate(JToken.Load(reader)), reader))
            new SchemaFindings(schema, reader, findings).Report(error);
    }

    /// <summary>Reports the mistakes in the value of a placeholder, as if it stood at that place.</summary>
    /// <param name="isExpanded">False if the value can still contain placeholders.</param>
    /// <returns>Whether the value is valid.</returns>
    internal static bool Validate(YamlNode value, ValuePlace place, bool isExpanded, FindingBag findings)
    {
        using var reader = new YamlJsonReader(place.Wrap(value), isExpanded);
        var token = JToken.Load(reader);
        foreach (var key in place.Path)
            token = key is null ? token[0]! : token[key]!;
        var errors = place.Schema!.Validate(token);
        var mistakes = (isExpanded ? SchemaFindings.Flatten(errors) : ListErrors(errors, reader)).ToList();
        foreach (var error in mistakes)
            new SchemaFindings(place.RootSchema, reader, findings).Report(error);
        return mistakes.Count == 0;
    }

    private static IEnumerable<ValidationError> ListErrors(
        IEnumerable<ValidationError> errors,
        YamlJsonReader reader
    ) => SchemaFindings.Flatten(errors).Where(error => !WaitsForVariable(error, reader));

    /// <summary>Whether the error is about a placeholder whose value is checked after expansion.</summary>
    private static bool WaitsForVariable(ValidationError error, YamlJsonReader reader)
    {
        var isAboutKey = error.Kind == ValidationErrorKind.NoAdditionalPropertiesAllowed;
        if (isAboutKey || reader.NodeAt(error.LineNumber) is not YamlScalar scalar)
            return false;
        var isInText = error.Kind == ValidationErrorKind.PatternMismatch
            && InventorySchema.Expected(error.Schema, "x-expected") is not null
            && (scalar.Text.Contains("${vars.", StringComparison.Ordinal)
                || scalar.Text.Contains("${item", StringComparison.Ordinal));
        return (isInText || PlaceholderSyntax.IsVariableOrItem(scalar.Text))
            && TakesVariables(reader.PathOf(scalar).AsSpan());
    }

    /// <summary>Whether a variable can stand for any value at this path below a level.</summary>
    private static bool TakesVariables(ReadOnlySpan<string> path) =>
        path switch
        {
            ["datacenters" or "groups" or "hosts" or "traits", _, .. var rest] => TakesVariables(rest),
            ["servers" or "clients" or "load_balancers", .. var rest] => TakesVariables(rest),
            ["kv" or "prepared_queries", _, ..] or ["external_services", _, "services", _, _, ..] => true,
            ["acl", var key, ..] => !Inventory.AclObjectKeys.Contains(key),
            [] or ["vars"] => false,
            [var key, ..] => LevelKey.Find(key) is not null,
        };
}
