namespace ConsulGen.Cli;

/// <summary>Differences between a running cluster and the inventory, for people and for programs.</summary>
internal static class DriftFormats
{
    public static void WriteText(ImmutableArray<Difference> differences, TextWriter output)
    {
        foreach (var difference in differences)
            output.WriteLine(Line(difference));
        output.WriteLine(
            differences.IsEmpty
                ? "OK: the cluster matches the inventory."
                : Quantity.Format(differences.Length, "difference")
        );
    }

    public static string Line(Difference difference) =>
        $"{difference.Datacenter}/{difference.Node}: {difference.Kind}: {difference.Message}";

    /// <summary><c>{ "differences": [ … ] }</c>. Later versions only add names.</summary>
    public static void WriteJson(ImmutableArray<Difference> differences, TextWriter output) =>
        JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("differences");
            foreach (var difference in differences)
            {
                json.WriteStartObject();
                json.WriteString("kind", difference.Kind);
                json.WriteString("datacenter", difference.Datacenter);
                json.WriteString("node", difference.Node);
                json.WriteString("expected", difference.Expected);
                json.WriteString("live", difference.Live);
                json.WriteString("message", difference.Message);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });
}
