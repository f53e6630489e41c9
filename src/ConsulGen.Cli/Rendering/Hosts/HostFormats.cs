namespace ConsulGen.Cli;

/// <summary>A format of <c>inspect</c> for hosts and their differences.</summary>
internal interface IHostFormat
{
    void Write(IReadOnlyList<Host> hosts, TextWriter output);

    void Write(ImmutableArray<HostDifference> differences, TextWriter output);
}

/// <summary>Text for people: a line for each value with its position. A difference has two.</summary>
internal sealed class HostTextFormat(ValueText text) : IHostFormat
{
    private const int MaxNames = 8;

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

    public void Write(ImmutableArray<HostDifference> differences, TextWriter output)
    {
        foreach (var difference in differences)
        {
            output.WriteLine(Title(difference));
            foreach (var (old, next) in difference.Keys)
            {
                output.WriteLine("  " + text.Format((next ?? old)?.Key ?? ""));
                if (old is not null)
                    output.WriteLine($"    - {text.Format(old)}  {text.From(old)}");
                if (next is not null)
                    output.WriteLine($"    + {text.Format(next)}  {text.From(next)}");
            }
        }
    }

    private string Title(HostDifference difference)
    {
        var (old, next) = (Names(difference.Old), Names(difference.New));
        if (difference.New.IsEmpty)
            return "- " + old;
        if (difference.Old.IsEmpty)
            return "+ " + next;
        return old == next ? old : $"{old} -> {next}";
    }

    private string Names(ImmutableArray<Host> hosts) =>
        hosts.IsEmpty
            ? ""
            : text.Format($"{HostNames.Short(hosts.Select(h => h.Name), MaxNames)} of {hosts[0].Datacenter}");
}

/// <summary>JSON, which <c>schemas/inspect.schema.json</c> describes. Later versions only add properties.</summary>
internal sealed class HostJsonFormat(ValueText text) : IHostFormat
{
    private const int FormatVersion = 1;

    public void Write(IReadOnlyList<Host> hosts, TextWriter output) => Write(output, "hosts", hosts, (json, host) =>
        {
            WriteHost(json, host);
            json.WriteStartArray("values");
            foreach (var value in HostValues.Read(host))
                WriteValue(json, value, withKey: true);
            json.WriteEndArray();
        });

    public void Write(ImmutableArray<HostDifference> differences, TextWriter output) =>
        Write(output, "differences", differences, (json, difference) =>
        {
            WriteHosts(json, "old", difference.Old);
            WriteHosts(json, "new", difference.New);
            json.WriteStartArray("keys");
            foreach (var (old, next) in difference.Keys)
            {
                json.WriteStartObject();
                json.WriteString("key", text.Format((next ?? old)?.Key ?? ""));
                if (old is not null)
                    WriteSide(json, "old", old);
                if (next is not null)
                    WriteSide(json, "new", next);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });

    private static void Write<T>(
        TextWriter output,
        string name,
        IEnumerable<T> items,
        Action<Utf8JsonWriter, T> write
    ) => JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            json.WriteNumber("format", FormatVersion);
            json.WriteStartArray(name);
            foreach (var item in items)
            {
                json.WriteStartObject();
                write(json, item);
                json.WriteEndObject();
                json.WriteFinishedPiece();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });

    private static void WriteHost(Utf8JsonWriter json, Host host)
    {
        json.WriteString("datacenter", host.Datacenter);
        json.WriteString("name", host.Name);
    }

    private static void WriteHosts(Utf8JsonWriter json, string name, ImmutableArray<Host> hosts)
    {
        json.WriteStartArray(name);
        foreach (var host in hosts)
        {
            json.WriteStartObject();
            WriteHost(json, host);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private void WriteSide(Utf8JsonWriter json, string name, HostValue value)
    {
        json.WritePropertyName(name);
        WriteValue(json, value, withKey: false);
    }

    private void WriteValue(Utf8JsonWriter json, HostValue value, bool withKey)
    {
        json.WriteStartObject();
        if (withKey)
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
