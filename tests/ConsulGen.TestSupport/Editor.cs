namespace ConsulGen.Tests.Support;

/// <summary>An editor that talks to the language server.</summary>
internal sealed class Editor(Stream toServer, Stream fromServer)
{
    private int _requests;

    /// <summary>The last diagnostics of each file.</summary>
    public Dictionary<string, JsonArray> Diagnostics { get; } = new(StringComparer.Ordinal);

    public static byte[] Message(JsonObject body)
    {
        body["jsonrpc"] = "2.0";
        var text = Encoding.UTF8.GetBytes(body.ToJsonString());
        return [.. Encoding.ASCII.GetBytes($"Content-Length: {text.Length}\r\n\r\n"), .. text];
    }

    public static JsonObject Notification(string method, JsonObject parameters) =>
        new() { ["method"] = method, ["params"] = parameters };

    public static JsonObject Text(string uri, string text) =>
        new()
        {
            ["textDocument"] = new JsonObject { ["uri"] = uri, ["text"] = text },
        };

    public static JsonObject At(string uri, int line, int character) =>
        new()
        {
            ["textDocument"] = new JsonObject { ["uri"] = uri },
            ["position"] = new JsonObject { ["line"] = line, ["character"] = character },
        };

    public void Notify(string method, JsonObject parameters) => Send(Notification(method, parameters));

    public void Change(string uri, string text) =>
        Notify(
            "textDocument/didChange",
            new JsonObject
            {
                ["textDocument"] = new JsonObject { ["uri"] = uri, ["version"] = 2 },
                ["contentChanges"] = new JsonArray(new JsonObject { ["text"] = text }),
            }
        );

    /// <summary>Sends a request and returns the response. Notifications that arrive before it are kept.</summary>
    public JsonObject Request(string method, JsonObject? parameters = null)
    {
        var id = ++_requests;
        Send(
            new JsonObject
            {
                ["id"] = id,
                ["method"] = method,
                ["params"] = parameters,
            }
        );
        while (true)
        {
            var message = Receive() ?? throw new EndOfStreamException("the server is gone");
            if (
                message["id"] is { } answered
                && answered.GetValueKind() == JsonValueKind.Number
                && answered.GetValue<int>() == id
            )
                return message;
        }
    }

    /// <summary>Waits for the diagnostics of a file.</summary>
    public JsonArray WaitForDiagnostics(string uri)
    {
        Diagnostics.Remove(uri);
        while (!Diagnostics.ContainsKey(uri))
            _ = Receive() ?? throw new EndOfStreamException("the server is gone");
        return Diagnostics[uri];
    }

    /// <summary>Null at the end.</summary>
    public JsonObject? Receive()
    {
        var header = new StringBuilder();
        while (!header.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            if (fromServer.ReadByte() is not (>= 0 and var next))
                return null;
            header.Append((char)next);
        }

        var body = new byte[
            int.Parse(header.ToString().Split(':')[1], System.Globalization.CultureInfo.InvariantCulture)
        ];
        fromServer.ReadExactly(body);
        var message = JsonNode.Parse(body)!.AsObject();
        if (message["method"]?.GetValue<string>() == "textDocument/publishDiagnostics")
            Diagnostics[message["params"]!["uri"]!.GetValue<string>()] = message["params"]!["diagnostics"]!.AsArray();
        return message;
    }

    private void Send(JsonObject body)
    {
        toServer.Write(Message(body));
        toServer.Flush();
    }
}
