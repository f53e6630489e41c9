using System.Text.Encodings.Web;

namespace ConsulGen.Tests.Schema;

/// <summary>Generates a schema without descriptions. It has a fifth of the size, and every run reads it.</summary>
internal static class ShapeFile
{
    private static readonly JsonSerializerOptions Format = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Each definition is one line.</summary>
    public static string Of(string schemaText)
    {
        var schema = JsonNode.Parse(schemaText)?.AsObject()
            ?? throw new InvalidDataException("the schema is no object");
        RemoveNotes(schema, isOfNames: false);
        var definitions = schema["definitions"]?.AsObject().Select(d => $"\"{d.Key}\":{d.Value?.ToJsonString(Format)}")
            ?? [];
        schema.Remove("definitions");
        return $"{schema.ToJsonString(Format)[..^1]},\"definitions\":{{\n{string.Join(",\n", definitions)}\n}}}}\n";
    }

    /// <param name="isOfNames">Whether the keys are those of an inventory and not of the schema language.</param>
    private static void RemoveNotes(JsonNode? node, bool isOfNames)
    {
        if (node is not JsonObject schema)
            return;
        foreach (var (name, inner) in schema.ToList())
        {
            if (!isOfNames && InventorySchema.IsNote(name))
                schema.Remove(name);
            else
                RemoveNotes(
                    inner,
                    isOfNames: !isOfNames && name is "properties" or "patternProperties" or "definitions"
                );
        }
    }
}
