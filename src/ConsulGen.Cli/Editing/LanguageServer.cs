using System.Text.Json.Serialization.Metadata;

namespace ConsulGen.Cli;

/// <summary>
/// The language server. It answers each request, even after an internal error, because editors don't restart a server
/// that stopped.
/// </summary>
internal sealed class LanguageServer(Stream input, Stream output, CliContext context)
{
    private const int NoJson = -32700;
    private const int NoRequest = -32600;
    private const int UnknownMethod = -32601;
    private const int WrongParameters = -32602;
    private const int Defect = -32603;

    private readonly MessageStream _messages = new(input, output);
    private readonly OpenFiles _files = new(context);
    private List<string> _publishedElsewhere = [];
    private bool _isShutDown;

    public int Run()
    {
        while (_messages.Read() is { } message)
        {
            if (!Handle(message))
                break;
            // During fast typing, the next text has already arrived.
            if (!_messages.HasMore)
                Publish();
        }

        return _isShutDown ? ExitCode.Ok : ExitCode.GateFails;
    }

    /// <summary>Returns false after the last message.</summary>
    private bool Handle(ReadOnlyMemory<byte> message)
    {
        JsonElement? id = null;
        try
        {
            using var document = JsonDocument.Parse(message);
            var root = document.RootElement;
            if (
                root.ValueKind != JsonValueKind.Object
                || !root.TryGetProperty("method", out var name)
                || name.ValueKind != JsonValueKind.String
            )
            {
                Fail(null, NoRequest, "The message is not a JSON-RPC request.");
                return true;
            }

            if (root.TryGetProperty("id", out var given))
                id = given.Clone();
            var method = name.GetString();
            if (method == "exit")
                return false;
            var parameters =
                root.TryGetProperty("params", out var all)
                && all.ValueKind == JsonValueKind.Object
                && method != "initialize"
                    ? all.Deserialize(ProtocolContext.Default.Parameters)
                    : null;
            Handle(method, id, parameters);
        }
        catch (JsonException e)
        {
            Fail(id, id is null ? NoJson : WrongParameters, e.Message);
        }
        catch (Exception e) when (e is not IOException)
        {
            Report(e);
            Fail(id, Defect, e.Message);
        }

        return true;
    }

    private void Handle(string? method, JsonElement? id, Parameters? parameters)
    {
        var uri = parameters?.TextDocument?.Uri ?? "";
        switch (method)
        {
            case "initialize":
                Answer(id, Capabilities.Value, ProtocolContext.Default.JsonElement);
                break;
            case "shutdown":
                _isShutDown = true;
                Answer(id, null, ProtocolContext.Default.Hover);
                break;
            case "textDocument/didOpen":
                _files.Set(uri, parameters?.TextDocument?.Text ?? "");
                break;
            case "textDocument/didChange":
                if (parameters?.ContentChanges is [.., { Text: { } text }])
                    _files.Set(uri, text);
                break;
            case "textDocument/didClose":
                _files.Close(uri);
                Publish(uri, []);
                break;
            case "textDocument/didSave" or "workspace/didChangeWatchedFiles":
                _files.MarkChanged(uri);
                break;
            case "textDocument/hover":
                Answer(id, Hover(uri, parameters), ProtocolContext.Default.Hover);
                break;
            case "textDocument/completion":
                IReadOnlyList<CompletionItem> items = At(uri, parameters) is var (file, place)
                    ? [.. Completions.At(file.View, place).Select(Item)]
                    : [];
                Answer(id, items, ProtocolContext.Default.IReadOnlyListCompletionItem);
                break;
            case "textDocument/codeAction":
                Answer(
                    id,
                    _files.Find(uri) is { } edited && parameters?.Range is { } range
                        ? CodeActions.At(edited, range)
                        : [],
                    ProtocolContext.Default.IReadOnlyListCodeAction
                );
                break;
            case "textDocument/definition":
                Answer(id, Definition(uri, parameters), ProtocolContext.Default.IReadOnlyListLocation);
                break;
            default:
                if (id is not null)
                    Fail(id, UnknownMethod, $"Unknown method {method}.");
                break;
        }
    }

    private static CompletionItem Item(Completion completion) =>
        new(
            completion.Label,
            completion.IsKey ? CompletionItem.Property : CompletionItem.Value,
            completion.Type,
            completion.IsKey ? new Markup("plaintext", completion.Description) : null,
            completion.IsDeprecated ? [CompletionItem.Deprecated] : null,
            new TextEdit(Ranges.ToRange(completion.Replaced), completion.Text)
        );

    private Hover? Hover(string uri, Parameters? parameters) =>
        At(uri, parameters) is var (file, place)
        && HoverText.Create(file.View, Path.GetFileName(file.Source.Path), file.Findings, place) is { } text
            ? new Hover(new Markup("markdown", text), Ranges.ToRange(place.Word))
            : null;

    private IReadOnlyList<Location> Definition(string uri, Parameters? parameters) =>
        At(uri, parameters) is ({ View: { } view } file, var place)
            ? [.. Definitions.Find(view, place).Select(s => new Location(file.UriOf(s.Source!), Ranges.ToRange(s)))]
            : [];

    private (OpenFile File, CursorPosition Cursor)? At(string uri, Parameters? parameters) =>
        _files.Find(uri) is { } file
        && parameters?.Position is var (line, character)
        && CursorPosition.At(file.Source, line + 1, character + 1) is { } place
            ? (file, place)
            : null;

    private void Publish()
    {
        try
        {
            if (_files.TakeEdited() is not { } edited)
                return;
            var elsewhere = _files.FindingsElsewhere();
            foreach (var uri in elsewhere.Select(f => f.Key).Union(_publishedElsewhere))
                Publish(uri, [.. elsewhere[uri].Select(CodeActions.Diagnostic)]);
            _publishedElsewhere = [.. elsewhere.Select(f => f.Key)];
            foreach (var file in edited)
                Publish(file.Uri, [.. file.Findings.Select(CodeActions.Diagnostic)]);
        }
        catch (Exception e) when (e is not IOException)
        {
            Report(e);
        }
    }

    private void Publish(string uri, IReadOnlyList<Diagnostic> diagnostics)
    {
        var file = new FileDiagnostics(uri, diagnostics);
        var parameters = JsonSerializer.SerializeToNode(file, ProtocolContext.Default.FileDiagnostics);
        _messages.Write(new() { ["method"] = "textDocument/publishDiagnostics", ["params"] = parameters });
    }

    private void Answer<T>(JsonElement? id, T? result, JsonTypeInfo<T> type) =>
        Respond(id, "result", result is null ? null : JsonSerializer.SerializeToNode(result, type));

    private void Fail(JsonElement? id, int code, string message) =>
        Respond(id, "error", new JsonObject { ["code"] = code, ["message"] = message });

    private void Respond(JsonElement? id, string key, JsonNode? content) =>
        _messages.Write(new() { ["id"] = JsonNode.Parse(id?.GetRawText() ?? "null"), [key] = content });

    /// <summary>Editors log the server's standard error.</summary>
    private void Report(Exception e) =>
        context.Error.Write($"consulgen: This is a bug in ConsulGen. Please report it: {e}\n");
}
