namespace ConsulGen.Cli;

/// <summary>The formats of <c>check</c>, which are those of <c>lint</c> and <c>plan</c>.</summary>
internal static class GateFormats
{
    public static IEnumerable<string> Names => FindingsFormats.Names.Append("markdown");

    /// <param name="format">One of <see cref="Names"/>.</param>
    public static void Write(string format, GateResult result, bool color, TextWriter output)
    {
        switch (format)
        {
            case "text":
                new GateTextFormat(color, output).Write(result);
                break;
            case "github":
                // A runner reads its annotations from the log.
                new GateTextFormat(color, output).Write(result);
                new GitHubFormat().Write(result.Findings, output);
                break;
            case "markdown":
                output.Write(GateComment.Create(result));
                break;
            case "json":
                JsonText.Write(output, json => WriteJson(result, json));
                break;
            default:
                FindingsFormats.Find(format, color)!.Write(result.Findings, output);
                break;
        }
    }

    /// <summary><c>schemas/check.schema.json</c> describes it.</summary>
    private static void WriteJson(GateResult result, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("verdict", Describe(result.Verdict));
        json.WriteString("sentence", result.Heading);
        json.WritePropertyName("inventories");
        JsonText.List(result.Inventories.Select(Describe)).WriteTo(json);
        JsonFormat.WriteFindings(result.Findings, json);
        json.WriteEndObject();
    }

    private static JsonObject Describe(InventoryResult inventory) =>
        new()
        {
            ["path"] = inventory.Path,
            ["verdict"] = Describe(inventory.Verdict),
            ["sentence"] = inventory.Heading,
            ["plan"] = inventory.Plan is { } plan ? PlanJson.Create(plan) : null,
        };

    private static string Describe(Verdict? verdict) => verdict is null ? "no-plan" : PlanText.Describe(verdict.Value);
}
