using ConsulGen.Core.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace ConsulGen.Core.Formats;

/// <summary>Finds comments, which <see cref="YamlReader"/> skips.</summary>
public static class YamlComments
{
    /// <param name="source">Valid YAML.</param>
    /// <param name="word">Finds only comments with this word. Texts without it aren't parsed again.</param>
    public static IEnumerable<SourceSpan> With(SourceText source, string word)
    {
        if (!source.Text.Contains(word, StringComparison.Ordinal))
            yield break;
        var scanner = new Scanner(new StringReader(source.Text), skipComments: false);
        while (scanner.MoveNext())
        {
            if (scanner.Current is not Comment comment || !comment.Value.Contains(word, StringComparison.Ordinal))
                continue;
            var line = (int)comment.Start.Line;
            var column = (int)comment.Start.Column;
            var restOfLine = source.Line(line).Length - column + 1;
            yield return new SourceSpan(source, line, column, restOfLine);
        }
    }
}
