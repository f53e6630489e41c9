using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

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
                Describe(host).WriteTo(json);
                json.WriteFinishedPiece();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });

    private JsonObject Describe(Host host) =>
        new()
        {
            ["datacenter"] = host.Datacenter,
            ["name"] = host.Name,
            ["values"] = JsonText.List(HostValues.Read(host).Select(Describe)),
        };

    private JsonObject Describe(HostValue value) =>
        new()
        {
            ["key"] = text.Format(value.Key),
            ["value"] = text.ToJson(value.Value),
            ["from"] = NameSource(value),
            ["places"] = JsonText.List(value.Origins.Select(Describe)),
        };

    private static string NameSource(HostValue value)
    {
        if (value.IsDefault)
            return "default";
        return value.Origins.IsEmpty ? "derived" : "inventory";
    }

    private JsonObject Describe(Origin origin)
    {
        var span = origin.Span;
        var place = new JsonObject { ["path"] = span.Path, ["line"] = span.Line, ["column"] = span.Column };
        if (origin.Level is { } level)
            place["level"] = text.Format(level.ToString());
        return place;
    }
}

internal static class HostValueText
{
    public static string Format(this ValueText text, HostValue value) =>
        value.IsWord && value.Value is ScalarValue word ? text.Format(word.Text) : text.Format(value.Value);

    /// <summary>The value's origin.</summary>
    public static string From(this ValueText text, HostValue value) => text.Format(OriginText.Describe(value));
}
