using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ConsulGen.Core.Formats;

/// <summary>What a text is for an application that parses it.</summary>
public enum DocumentKind
{
    /// <summary>Valid YAML, but only a scalar or a single line, which its readers may take for plain text.</summary>
    Text,

    /// <summary>An object or an array in JSON.</summary>
    Json,

    /// <summary>A mapping or a list in YAML, of several lines.</summary>
    Yaml,

    /// <summary>Neither JSON nor YAML.</summary>
    Invalid,
}

/// <summary>Checks the syntax of an application's document, such as the value of a key.</summary>
public static class DocumentSyntax
{
    /// <summary>The parser's time grows with the square of the nesting. A deeper document counts as text.</summary>
    private const int MaxDepth = 200;

    /// <summary>YAML can have several documents. Never throws.</summary>
    public static DocumentKind Classify(string text)
    {
        if (IsJsonDocument(text))
            return DocumentKind.Json;
        try
        {
            var hasSeveralLines = text.AsSpan().Trim().Contains('\n');
            return HasYamlCollection(text) && hasSeveralLines ? DocumentKind.Yaml : DocumentKind.Text;
        }
        catch (Exception e) when (e is YamlException || YamlReader.IsErrorWithoutPosition(e))
        {
            return DocumentKind.Invalid;
        }
    }

    private static bool HasYamlCollection(string text)
    {
        var parser = new Parser(new StringReader(text));
        var hasCollection = false;
        var isFirstKey = false;
        var depth = 0;
        while (parser.MoveNext())
        {
            // A line of a properties file, such as `title=Shop: home`, only looks like a mapping.
            if (isFirstKey && parser.Current is Scalar key && key.Value.Contains('=', StringComparison.Ordinal))
                return false;
            isFirstKey = !hasCollection && parser.Current is MappingStart;
            hasCollection |= parser.Current is MappingStart or SequenceStart;
            depth += parser.Current!.NestingIncrease;
            if (depth > MaxDepth)
                return false;
        }

        return hasCollection;
    }

    private static bool IsJsonDocument(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
