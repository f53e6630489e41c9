using System.Text.Encodings.Web;

namespace ConsulGen.Tests.Schema;

/// <summary>Generates <see cref="InventorySchema.CompactFile"/> from the published schema.</summary>
internal static class CompactSchemaGenerator
{
    /// <summary>The lint rules check the same as <c>allOf</c> and <c>$defs</c>, and have better messages.</summary>
    private static readonly string[] EditorKeywords =
    [
        "$comment",
        "$defs",
        "$schema",
        "allOf",
        "default",
        "defaultSnippets",
        "deprecationMessage",
        "description",
        "doNotSuggest",
        "examples",
        "patternErrorMessage",
        "title",
    ];

    /// <summary>Each value has its own line, so that Git can merge the file.</summary>
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        IndentSize = 0,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Generate(string published)
    {
        var schema = JsonNode.Parse(published)!;
        RemoveEditorKeywords(schema);
        return schema.ToJsonString(Format) + "\n";
    }

    private static void RemoveEditorKeywords(JsonNode? node)
    {
        if (node is not JsonObject schema)
            return;
        foreach (var keyword in EditorKeywords)
            schema.Remove(keyword);
        RemoveEditorKeywords(schema["items"]);
        RemoveEditorKeywords(schema["additionalProperties"]);
        foreach (var keyword in (string[])["definitions", "properties", "patternProperties"])
            foreach (var (_, child) in schema[keyword]?.AsObject() ?? [])
                RemoveEditorKeywords(child);
    }
}
