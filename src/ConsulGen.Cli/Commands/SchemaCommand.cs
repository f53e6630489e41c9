using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen schema >inventory.schema.json")]
[CommandGroup("Reference")]
[Verb("schema", HelpText = "Print the JSON Schema of the inventory.")]
internal sealed class SchemaOptions : CommandOptions
{
    [Option("strict", HelpText = "Use only standard keywords, for validators that reject others.")]
    public bool Strict { get; set; }
}

internal static class SchemaCommand
{
    public static int Run(SchemaOptions options, CliContext context)
    {
        if (!options.Strict)
        {
            context.Out.Write(InventorySchema.FileText);
            return ExitCode.Ok;
        }

        using var schema = JsonDocument.Parse(InventorySchema.FileText);
        JsonText.Write(context.Out, json => WriteStandard(schema.RootElement, json));
        return ExitCode.Ok;
    }

    private static void WriteStandard(JsonElement value, Utf8JsonWriter json)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            json.WriteStartObject();
            foreach (var member in value.EnumerateObject().Where(m => !InventorySchema.IsOwn(m.Name)))
            {
                // Some properties are written as patterns, so that editors don't suggest them.
                var isProperty =
                    member.Name == "patternProperties"
                    && member.Value.EnumerateObject().All(p => InventorySchema.WordOf(p.Name) is not null);
                json.WritePropertyName(isProperty ? "properties" : InventorySchema.WordOf(member.Name) ?? member.Name);
                WriteStandard(member.Value, json);
            }

            json.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            json.WriteStartArray();
            foreach (var item in value.EnumerateArray())
                WriteStandard(item, json);
            json.WriteEndArray();
        }
        else
        {
            value.WriteTo(json);
        }
    }
}
