namespace ConsulGen.Cli;

/// <summary>
/// An HTML page with the diagram, the findings, and all values of each host. It needs no other files and no network.
/// The inventory is data for the page's script, which inserts it as text and never as HTML. The page allows no other
/// scripts.
/// </summary>
internal sealed class TopologyPage
{
    private const string Script = "<script>";

    private readonly List<string> _texts = [];
    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private readonly ValueText _text;

    private TopologyPage(Compilation compilation) => _text = new ValueText(compilation);

    public static void Write(Compilation compilation, Topology topology, TextWriter output)
    {
        using var resource = typeof(TopologyPage).Assembly.GetManifestResourceStream("pages/topology.html")
            ?? throw new InvalidOperationException("the page is not in the program");
        using var reader = new StreamReader(resource);
        var page = reader.ReadToEnd();
        var start = page.LastIndexOf(Script, StringComparison.Ordinal) + Script.Length;
        var hash = Content.HashOf(
            System.Text.Encoding.UTF8.GetBytes(page[start..page.IndexOf("</script>", start, StringComparison.Ordinal)])
        );
        foreach (var piece in page.Split("@@"))
            output.Write(
                piece switch
                {
                    "SCRIPT-HASH" => "sha256-" + Convert.ToBase64String(Convert.FromHexString(hash)),
                    "PICTURE" => SvgDiagram.Write(TopologyDiagram.FromTopology(topology)),
                    "DATA" => new TopologyPage(compilation).Data(compilation, topology),
                    _ => piece,
                }
            );
    }

    private string Data(Compilation compilation, Topology topology)
    {
        using var buffer = new MemoryStream();
        // The default encoder also escapes HTML.
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("name", _text.Format(topology.Name));
            json.WriteString(
                "counts",
                string.Join(
                    ", ",
                    Quantity.Format(topology.Datacenters.Length, "datacenter"),
                    Quantity.Format(topology.Hosts.Count(), "host")
                )
            );
            json.WriteStartArray("findings");
            foreach (var finding in compilation.Findings)
                Numbers(
                    json,
                    FindingText.Describe(finding.Severity),
                    Place(finding),
                    finding.Rule,
                    finding.Message,
                    finding.Help ?? ""
                );
            json.WriteEndArray();
            json.WriteStartArray("hosts");
            foreach (var host in topology.Hosts)
                WriteHost(json, host);
            json.WriteEndArray();
            json.WriteStartArray("texts");
            foreach (var text in _texts)
                json.WriteStringValue(text);
            json.WriteEndArray();
            json.WriteEndObject();
        }

        return System.Text.Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }

    private void WriteHost(Utf8JsonWriter json, Host host)
    {
        var (role, version) = host is Agent agent ? (agent.Role, agent.Version.ToString()) : ("load balancer", "");
        json.WriteStartObject();
        json.WritePropertyName("summary");
        Numbers(json, host.Name, host.Datacenter, role, host.Address, version);
        json.WritePropertyName("values");
        Numbers(json, [.. HostValues.Read(host).SelectMany(v => new[] { v.Key, _text.Format(v), _text.From(v) })]);
        json.WriteEndObject();
    }

    private void Numbers(Utf8JsonWriter json, params ReadOnlySpan<string> texts)
    {
        json.WriteStartArray();
        foreach (var text in texts)
        {
            if (!_numbers.TryGetValue(text, out var number))
            {
                _numbers[text] = number = _texts.Count;
                _texts.Add(_text.Format(text));
            }

            json.WriteNumberValue(number);
        }

        json.WriteEndArray();
    }

    private static string Place(Finding finding) =>
        finding.Span.Exists
            ? FormattableString.Invariant($"{finding.Span.Path}:{finding.Span.Line}:{finding.Span.Column}")
            : "";
}
