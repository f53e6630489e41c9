namespace ConsulGen.Cli;

/// <summary>Text for people: a line for each value with its position.</summary>
internal sealed class HostTextFormat(ValueText text)
{
    public void Write(IReadOnlyList<Host> hosts, TextWriter output)
    {
        foreach (var host in hosts)
        {
            var rows = HostValues
                .Read(host)
                .Select(v => (Key: text.Format(v.Key), Value: text.Format(v), From: text.From(v)))
                .ToList();
            output.WriteLine(text.Format($"{host.Name} of {host.Datacenter}"));
            var keyWidth = rows.Max(r => r.Key.Length);
            var valueWidth = Math.Min(60, rows.Max(r => r.Value.Length));
            foreach (var row in rows)
                output.WriteLine(
                    $"  {row.Key.PadRight(keyWidth)}  {row.Value.PadRight(valueWidth)}  {row.From}".TrimEnd()
                );
        }
    }
}

/// <summary>JSON, which <c>schemas/inspect.schema.json</c> describes. Later versions only add properties.</summary>
internal sealed class HostJsonFormat(ValueText text)
{
    private const int FormatVersion = 1;

    public void Write(IReadOnlyList<Host> hosts, TextWriter output) =>
        JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            json.WriteNumber("format", FormatVersion);
            json.WriteStartArray("hosts");
            foreach (var host in hosts)
            {
                json.WriteStartObject();
                json.WriteString("datacenter", host.Datacenter);
                json.WriteString("name", host.Name);
                json.WriteStartArray("values");
                foreach (var value in HostValues.Read(host))
                    WriteValue(json, value);
                json.WriteEndArray();
                json.WriteEndObject();
                json.WriteFinishedPiece();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });

    private void WriteValue(Utf8JsonWriter json, HostValue value)
    {
        json.WriteStartObject();
        json.WriteString("key", text.Format(value.Key));
        json.WritePropertyName("value");
        text.Write(json, value.Value);
        json.WriteString(
            "from",
            value.IsDefault ? "default"
                : value.Origins.IsEmpty ? "derived"
                : "inventory"
        );
        json.WriteStartArray("places");
        foreach (var place in value.Origins)
            WritePosition(json, place);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private void WritePosition(Utf8JsonWriter json, Origin origin)
    {
        json.WriteStartObject();
        json.WriteString("path", origin.Span.Path);
        json.WriteNumber("line", origin.Span.Line);
        json.WriteNumber("column", origin.Span.Column);
        if (origin.Level.Length > 0)
            json.WriteString("level", text.Format(origin.Level));
        json.WriteEndObject();
    }
}

internal static class HostValueText
{
    public static string Format(this ValueText text, HostValue value) =>
        value.IsWord && value.Value is ScalarValue word ? text.Format(word.Text) : text.Format(value.Value);

    /// <summary>The value's origin.</summary>
    public static string From(this ValueText text, HostValue value) => text.Format(OriginText.Describe(value));
}
