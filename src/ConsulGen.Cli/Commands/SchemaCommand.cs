using CommandLine;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli.Commands;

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

        JsonText.Write(context.Out, ToStandard(JsonNode.Parse(InventorySchema.FileText))!);
        return ExitCode.Ok;
    }

    private static JsonNode? ToStandard(JsonNode? value) =>
        value switch
        {
            JsonObject members => new JsonObject(
                from member in members
                where !InventorySchema.IsOwn(member.Key)
                select KeyValuePair.Create(StandardName(member.Key, member.Value), ToStandard(member.Value))
            ),
            JsonArray items => new JsonArray([.. items.Select(ToStandard)]),
            _ => value?.DeepClone(),
        };

    /// <summary>
    /// Turns patterns that match only one word back into plain properties. The schema writes some properties as
    /// patterns, so that editors don't suggest them.
    /// </summary>
    private static string StandardName(string name, JsonNode? value) =>
        name == "patternProperties" && value!.AsObject().All(p => InventorySchema.WordOf(p.Key) is not null)
            ? "properties"
            : InventorySchema.WordOf(name) ?? name;
}
