namespace ConsulGen.Tests.Editing;

/// <summary>An editor's sessions with <c>consulgen lsp</c>.</summary>
public sealed class LanguageServerTests
{
    private const string Uri = "file:///nowhere/prod.yml";

    private const string Inventory = """
        consulgen: 1
        consul: { version: 1.8.4, config_format: json }
        agent: { log_level: INFO, encrypt: { secret: gossip } }
        secrets: { gossip: { env: CONSUL_GOSSIP } }
        vars: { net: 10.0.0 }
        traits:
          loud: { agent: { log_level: DEBUG } }
        datacenters:
          dc1:
            servers:
              hosts:
                s1: { address: "${vars.net}.1" }
                s2: { address: "${vars.net}.2", traits: [loud] }
                s3: { address: "${vars.net}.3" }
            clients:
              agent:
                recursors: ["${hosts.s1.address}"]
              hosts:
                "web[1:20]": { address: "10.0.1.[1:20]" }
        """;

    [Fact]
    public void findings_follow_what_is_typed()
    {
        var four = Inventory.Replace(
            "    clients:",
            "        s4: { address: 10.0.0.4 }\n    clients:",
            StringComparison.Ordinal
        );
        var even = Assert.Single(
            Said(Editor.Notification("textDocument/didOpen", Editor.Text(Uri, four))).Diagnostics[Uri],
            d => (string?)d!["code"] == "even-server-count"
        );
        Assert.Equal(9, (int?)even!["range"]?["start"]?["line"]);
    }

    [Fact]
    public void hover_works_while_the_file_is_not_valid_yaml()
    {
        var broken = Inventory.Replace(
            "agent: { log_level",
            "agent: { data_dir: \"/x, log_level",
            StringComparison.Ordinal
        );
        var change = Editor.Notification(
            "textDocument/didChange",
            new JsonObject
            {
                ["textDocument"] = new JsonObject { ["uri"] = Uri, ["version"] = 2 },
                ["contentChanges"] = new JsonArray(new JsonObject { ["text"] = broken }),
            }
        );
        var answers = Answers(
            Editor.Notification("textDocument/didOpen", Editor.Text(Uri, Inventory)),
            Hover(1),
            change,
            Hover(2)
        );
        Assert.Contains("Consul 1.8.4", Value(answers.Single(a => (int?)a["id"] == 2)), StringComparison.Ordinal);

        static JsonObject Hover(int id) =>
            new()
            {
                ["id"] = id,
                ["method"] = "textDocument/hover",
                ["params"] = Editor.At(Uri, 11, 9),
            };
    }

    [Fact]
    public void hover_shows_values_and_explains_keys()
    {
        var text = Value(Answer("textDocument/hover", "log_le|vel: INFO"));
        Assert.Contains(
            "- `\"INFO\"` on `s1, s3, web[1:20]`, `prod.yml:3:21 (inventory)`",
            text,
            StringComparison.Ordinal
        );
        Assert.Contains("- `\"DEBUG\"` on `s2`, `prod.yml:7:31", text, StringComparison.Ordinal);
        Assert.Contains("# log_level", text, StringComparison.Ordinal);
        Assert.Contains(
            "How Consul is installed",
            Value(Answer("textDocument/hover", "con|sul: {")),
            StringComparison.Ordinal
        );
        var four = Inventory.Replace(
            "    clients:",
            "        s4: { address: 10.0.0.4 }\n    clients:",
            StringComparison.Ordinal
        );
        Assert.Contains(
            "# even-server-count",
            Value(Answer(four, "textDocument/hover", Place(four, "    ser|vers:"))),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("agent: { |log_level", "auto_encrypt", "grpc_tls_port")]
    [InlineData("    clients:\n      agent:\n        |recursors", "advertise_addr", "bootstrap_expect")]
    [InlineData("config_format: |json", "hcl", "yaml")]
    [InlineData("log_level: |INFO", "DEBUG", "LOUD")]
    [InlineData("{ secret: |gossip", "gossip", "loud")]
    [InlineData("traits: [|loud", "loud", "gossip")]
    [InlineData("    clients:\n      |agent", "hosts", "scrape_agents")]
    public void completion_offers_keys_that_the_hosts_accept(string place, string offered, string other)
    {
        var labels = Answer("textDocument/completion", place)["result"]!
            .AsArray()
            .Select(i => (string?)i!["label"])
            .ToList();
        Assert.Contains(offered, labels);
        Assert.DoesNotContain(other, labels);
    }

    [Theory]
    [InlineData("secret: gos|sip", 4)]
    [InlineData("{ address: \"${va|rs.net}.1", 5)]
    [InlineData("traits: [lo|ud", 7)]
    [InlineData("${hosts.s|1.address", 12)]
    [InlineData("log_le|vel: INFO", 3)]
    public void go_to_definition_finds_the_source_of_a_value(string place, int line)
    {
        var found = Assert.Single(Answer("textDocument/definition", place)["result"]!.AsArray(), l =>
            (int?)l!["range"]?["start"]?["line"] == line - 1
        );
        Assert.Equal(Uri, (string?)found!["uri"]);
    }

    [Fact]
    public void a_fix_and_a_suppression_are_offered()
    {
        var text = Inventory
            .Replace("log_level: INFO", "log_level: INFO, Log_File: /x", StringComparison.Ordinal)
            .Replace("    clients:", "        s4: { address: 10.0.0.4 }\n    clients:", StringComparison.Ordinal);
        var all = new JsonObject
        {
            ["textDocument"] = new JsonObject { ["uri"] = Uri },
            ["range"] = new JsonObject
            {
                ["start"] = new JsonObject { ["line"] = 0, ["character"] = 0 },
                ["end"] = new JsonObject { ["line"] = 99, ["character"] = 0 },
            },
        };
        var actions = Answer(text, "textDocument/codeAction", all)["result"]!.AsArray();
        Assert.Contains(actions, a => (bool)a!["isPreferred"]!);
        var ignore = Assert.Single(actions, a =>
            (string?)a!["title"] == "Ignore even-server-count here, with a reason"
        );
        var ignored = Applied(text, ignore!["edit"]!)
            .Replace("ignore even-server-count ", "ignore even-server-count a test", StringComparison.Ordinal);
        Assert.DoesNotContain(Inputs.Compile(ignored).Findings, f =>
            f.Rule is "even-server-count" or "unused-suppression"
        );
    }

    [Fact]
    public void files_of_a_directory_are_one_inventory()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("base.yml", "consulgen: 1\nconsul: { version: 1.21.4 }\n");
        var uri = new Uri(scratch.Write("dc1.yml", "")).AbsoluteUri;
        const string datacenters = "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }";
        var editor = Said(Editor.Notification("textDocument/didOpen", Editor.Text(uri, datacenters)));
        Assert.DoesNotContain(editor.Diagnostics[uri], d => (int?)d!["severity"] == 1);
        editor = Said(Editor.Notification("textDocument/didOpen", Editor.Text(uri, "consul: { version: 1.20.0 }")));
        Assert.Contains(editor.Diagnostics[uri], d => (string?)d!["code"] == "duplicate-key");
    }

    /// <summary>Tries every half-typed version of a file, and every position in it.</summary>
    [Fact]
    public void no_input_crashes_the_server()
    {
        var file = File.ReadAllText(Repository.PathOf("inventories/production.yml"));
        var messages = new List<JsonObject>();
        foreach (
            var typed in Enumerable
                .Range(1, 40)
                .Select(part => file[..(file.Length * part / 40)])
                .Concat(EdgeCaseStrings.Texts(150).Select(text => $"agent:\n  data_dir: {text}\n  log_level: "))
                .Append(new string('{', 5000))
        )
        {
            var (line, column) = new SourceText("", typed).PositionOf(typed.Length);
            messages.Add(Editor.Notification("textDocument/didOpen", Editor.Text(Uri, typed)));
            foreach (var method in (string[])["hover", "completion", "definition"])
                messages.Add(
                    new JsonObject
                    {
                        ["id"] = 1,
                        ["method"] = "textDocument/" + method,
                        ["params"] = Editor.At(Uri, line - 1, column - 1),
                    }
                );
        }

        messages.Add(
            new JsonObject
            {
                ["id"] = "last",
                ["method"] = "textDocument/hover",
                ["params"] = Editor.At(Uri, int.MaxValue, -5),
            }
        );
        var answers = Answers([.. messages]);
        Assert.Equal("last", (string?)answers[^2]["id"] ?? (string?)answers[^1]["id"]);
        Assert.DoesNotContain(answers, a => (int?)a["error"]?["code"] == -32603);
    }

    [Theory]
    [InlineData("{", -32700)]
    [InlineData("[]", -32600)]
    [InlineData("{\"id\": 5, \"method\": \"textDocument/hover\", \"params\": {\"position\": 7}}", -32602)]
    [InlineData("{\"id\": 5, \"method\": \"workspace/none\"}", -32601)]
    public void an_invalid_request_gets_an_error(string body, int code)
    {
        var input = Encoding.ASCII.GetBytes($"content-length: {body.Length}\r\n\r\n{body}");
        var answers = Answers([.. input, .. Editor.Message(new JsonObject { ["id"] = 6, ["method"] = "shutdown" })]);
        Assert.Equal(code, (int?)answers[0]["error"]?["code"]);
        Assert.Equal(6, (int?)answers[1]["id"]);
    }

    [Theory]
    [InlineData("Content-Length: 99999999999\r\n\r\n")]
    [InlineData("Content-Length: -1\r\n\r\n{}")]
    [InlineData("no header")]
    public void a_message_without_a_length_ends_the_session(string input) =>
        Assert.Empty(Answers(Encoding.ASCII.GetBytes(input)));

    [Fact]
    public void an_inventory_and_its_base_are_checked_together()
    {
        using var scratch = new ScratchDirectory();
        var common = new Uri(scratch.Write("base.yml", "consulgen: 1\nagent: { nonsense: 1 }\n")).AbsoluteUri;
        const string text = "extends: base.yml\ndatacenters: { dc1: { servers: { hosts: { s1: { address: a.b } } } } }";
        var own = new Uri(scratch.Write("prod.yml", text)).AbsoluteUri;
        scratch.Write("test.yml", text);
        var opening = Editor.Notification("textDocument/didOpen", Editor.Text(own, text));
        Assert.Equal([common], UrisWithErrors(opening));

        // The text in the editor has priority.
        var repairing = Editor.Notification("textDocument/didOpen", Editor.Text(common, "consulgen: 1\n"));
        Assert.Empty(UrisWithErrors(opening, repairing));
        Assert.Empty(UrisWithErrors(repairing));

        static IEnumerable<string?> UrisWithErrors(params JsonObject[] messages) =>
            Answers(messages)
                .GroupBy(answer => (string?)answer["params"]!["uri"], answer => answer["params"]!["diagnostics"]!)
                .Where(published => published.Last().AsArray().Any(finding => (int?)finding!["severity"] == 1))
                .Select(published => published.Key);
    }

    private static JsonObject Answer(string method, string place) => Answer(Inventory, method, Place(Inventory, place));

    private static JsonObject Answer(string text, string method, JsonObject parameters) =>
        Answers([
                Editor.Notification("textDocument/didOpen", Editor.Text(Uri, text)),
                new JsonObject
                {
                    ["id"] = 7,
                    ["method"] = method,
                    ["params"] = parameters.DeepClone(),
                },
            ])
            .Single(a => (int?)a["id"] == 7);

    private static JsonObject[] Answers(params JsonObject[] messages) =>
        Answers([.. messages.SelectMany(Editor.Message)]);

    private static JsonObject[] Answers(byte[] input) => [.. All(Serve(input))];

    private static Editor Said(params JsonObject[] messages)
    {
        var editor = Serve([.. messages.SelectMany(Editor.Message)]);
        _ = All(editor).Count();
        return editor;
    }

    private static IEnumerable<JsonObject> All(Editor editor)
    {
        while (editor.Receive() is { } message)
            yield return message;
    }

    private static Editor Serve(byte[] input)
    {
        using var error = new StringWriter();
        var output = new MemoryStream();
        new LanguageServer(
            new MemoryStream(input),
            output,
            new CliContext(TextReader.Null, TextWriter.Null, error)
        ).Run();
        Assert.Equal("", error.ToString());
        output.Position = 0;
        return new Editor(Stream.Null, output);
    }

    /// <param name="place">A part of the text with a bar at the cursor.</param>
    private static JsonObject Place(string text, string place)
    {
        var start = text.IndexOf(place.Replace("|", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.True(start >= 0, place);
        var (line, column) = new SourceText("", text).PositionOf(start + place.IndexOf('|', StringComparison.Ordinal));
        return Editor.At(Uri, line - 1, column - 1);
    }

    private static string Value(JsonObject answer) => (string?)answer["result"]?["contents"]?["value"] ?? "";

    private static string Applied(string text, JsonNode edit)
    {
        var source = new SourceText("", text);
        var edits = edit["changes"]![Uri]!
            .AsArray()
            .Select(e =>
                (Start: Index(e!["range"]!["start"]!), End: Index(e["range"]!["end"]!), New: (string)e["newText"]!)
            );
        return edits.OrderByDescending(e => e.Start).Aggregate(text, (t, e) => t[..e.Start] + e.New + t[e.End..]);

        int Index(JsonNode at) => source.IndexOf((int)at["line"]! + 1, (int)at["character"]! + 1);
    }
}
