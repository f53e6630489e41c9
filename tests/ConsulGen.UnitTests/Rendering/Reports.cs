namespace ConsulGen.Tests.Rendering;

/// <summary>Runs <c>lint --format</c> with inventories that have many findings or hostile texts.</summary>
internal static class Reports
{
    /// <summary>The cases, and an inventory that breaks most rules.</summary>
    public static IEnumerable<string> Names => CaseNames.Append(MostRules);

    private const string MostRules = "forty-mistakes";

    public static IEnumerable<string> CaseNames => Cases.All("report");

    public static string Inventory(string name) => Cases.Inventory(name == MostRules ? "lint" : "report", name);

    public static string Of(string name, string format) => OfText(Inventory(name), format);

    public static string OfText(string yaml, string format)
    {
        var result = Tool.RunWith(yaml, "lint", "-", "--format", format);
        Assert.True(result.ExitCode is 0 or 1 or 2, result.Error);
        return result.Out;
    }

    /// <summary>The findings in our own JSON format, for comparison.</summary>
    public static List<Reported> Findings(string name)
    {
        using var json = JsonDocument.Parse(Of(name, "json"));
        return
        [
            .. json
                .RootElement.GetProperty("findings")
                .EnumerateArray()
                .Select(f => new Reported(
                    f.GetProperty("severity").GetString() ?? "",
                    f.GetProperty("rule").GetString() ?? "",
                    f.GetProperty("line").GetInt32(),
                    f.GetProperty("column").GetInt32()
                )),
        ];
    }

    internal sealed record Reported(string Severity, string Rule, int Line, int Column);
}
