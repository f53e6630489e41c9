using System.Text.Json.Serialization;

namespace ConsulGen.Cli;

// The messages of the Language Server Protocol 3.17 that the server uses.

/// <summary>Both start at 0. Characters are UTF-16 units.</summary>
internal sealed record Position(int Line, int Character);

/// <param name="End">After the last character.</param>
internal sealed record Range(Position Start, Position End);

internal sealed record Location(string Uri, Range Range);

internal sealed record TextEdit(Range Range, string NewText);

internal sealed record WorkspaceEdit(Dictionary<string, List<TextEdit>> Changes);

/// <param name="Severity">1 error, 2 warning, 3 information.</param>
internal sealed record Diagnostic(Range Range, int Severity, string Code, string Source, string Message);

internal sealed record FileDiagnostics(string Uri, IReadOnlyList<Diagnostic> Diagnostics);

internal sealed record CodeAction(
    string Title,
    string Kind,
    IReadOnlyList<Diagnostic> Diagnostics,
    bool IsPreferred,
    WorkspaceEdit Edit
);

internal sealed record CompletionItem(
    string Label,
    int Kind,
    string? Detail,
    Markup? Documentation,
    int[]? Tags,
    TextEdit TextEdit
)
{
    public const int Property = 10;
    public const int Value = 12;
    public const int Deprecated = 1;
}

internal sealed record Markup(string Kind, string Value);

internal sealed record Hover(Markup Contents, Range Range);

internal sealed record TextDocument(string Uri, string? Text);

internal sealed record ContentChange(string Text);

/// <summary>The parameters of all requests and notifications. Those that a method doesn't have are null.</summary>
internal sealed record Parameters(
    TextDocument? TextDocument,
    Position? Position,
    Range? Range,
    ContentChange[]? ContentChanges
);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(Parameters))]
[JsonSerializable(typeof(FileDiagnostics))]
[JsonSerializable(typeof(Hover))]
[JsonSerializable(typeof(IReadOnlyList<CompletionItem>))]
[JsonSerializable(typeof(IReadOnlyList<CodeAction>))]
[JsonSerializable(typeof(IReadOnlyList<Location>))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class ProtocolContext : JsonSerializerContext;

/// <summary>The features that the server offers to an editor.</summary>
internal static class Capabilities
{
    /// <summary>Editors send whole texts, which have about 60 kB for 1,000 hosts.</summary>
    public static JsonElement Value { get; } =
        JsonDocument
            .Parse(
                """
                {
                  "capabilities": {
                    "textDocumentSync": { "openClose": true, "change": 1, "save": true },
                    "hoverProvider": true,
                    "completionProvider": { "triggerCharacters": [" ", "{", "["] },
                    "codeActionProvider": { "codeActionKinds": ["quickfix"] },
                    "definitionProvider": true
                  },
                  "serverInfo": { "name": "consulgen" }
                }
                """
            )
            .RootElement;
}

/// <summary>Converts positions to the protocol's, which start at 0.</summary>
internal static class Ranges
{
    public static Range ToRange(SourceSpan span)
    {
        var line = Math.Max(0, span.Line - 1);
        var column = Math.Max(0, span.Column - 1);
        return new Range(new Position(line, column), new Position(line, column + span.Length));
    }

    public static TextEdit ToEdit(Fix fix) =>
        new(ToRange(fix.Span) with { End = new Position(fix.End.Line - 1, fix.End.Column - 1) }, fix.Text);
}
