using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace ConsulGen.Core.Formats;

/// <summary>
/// YamlDotNet 18.1.0 refuses a block text whose first line has only spaces, although editors leave such lines, and YAML
/// reads them as empty ones.
/// </summary>
internal static partial class BlockTextStarts
{
    /// <summary>Removes the spaces from those lines. No line or column of a token changes.</summary>
    public static string EmptyBlankLines(string yaml)
    {
        if (!BlankStart().IsMatch(yaml))
            return yaml;
        // Such a pattern can also be inside of a text, which must stay as it is. Only the scanner can tell.
        var headers = FindHeaderLines(BlankStart().Replace(yaml, Empty));
        var (line, counted) = (1, 0);
        return BlankStart().Replace(yaml, match =>
        {
            line += yaml.AsSpan(counted..match.Index).Count('\n');
            counted = match.Index;
            return headers.Contains(line) ? Empty(match) : match.Value;
        });

        static string Empty(Match match) =>
            match.Groups["header"].Value + match.Groups["blank"].Value.Replace(" ", "", StringComparison.Ordinal);
    }

    private static HashSet<long> FindHeaderLines(string yaml)
    {
        var lines = new HashSet<long>();
        var scanner = new Scanner(new StringReader(yaml));
        try
        {
            for (var depth = 0; depth <= YamlReader.MaxDepth && scanner.MoveNext();)
                if (scanner.Current is Scalar { Style: ScalarStyle.Literal or ScalarStyle.Folded } text)
                    lines.Add(text.Start.Line);
                else if (scanner.Current is FlowMappingStart or FlowSequenceStart)
                    depth++;
                else if (scanner.Current is FlowMappingEnd or FlowSequenceEnd)
                    depth--;
        }
        catch (Exception e) when (e is YamlException || YamlReader.IsErrorWithoutPosition(e))
        {
            // The reader stops at the same mistake, and reports it.
        }

        return lines;
    }

    [GeneratedRegex(@"(?<header>[|>][+-]?(?>[ \t]+(?:#[^\n|>]*)?)?\r?\n)(?=[\r\n]* +\r?\n)(?<blank>(?> *\r?\n)+)")]
    private static partial Regex BlankStart();
}
