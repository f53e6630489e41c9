using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Splits a file into lines as Python's <c>configparser</c> does, which supervisor and Ansible use.</summary>
internal static class ConfigParserLines
{
    /// <summary>Each directive has the text <c>key=value</c>, with its key in lower case.</summary>
    /// <param name="inlineComments">The characters that also start a comment after a space.</param>
    public static IEnumerable<IniLine> Read(SourceText source, string inlineComments)
    {
        var section = "";
        for (var number = 1; number <= source.LineCount; number++)
        {
            var first = number;
            var text = Strip(number);
            var kind = IniLineKind.Invalid;
            if (text == "")
            {
                kind = IniLineKind.Comment;
            }
            else if (text[0] == '[' && text.LastIndexOf(']') is > 1 and var end)
            {
                (kind, section) = (IniLineKind.Heading, text[1..end]);
            }
            else if (section != "" && text.AsSpan().IndexOfAny('=', ':') is > 0 and var separator)
            {
                var value = ReadValue(text[(separator + 1)..].Trim(), ref number);
                (kind, text) = (IniLineKind.Directive, $"{text[..separator].Trim().ToLowerInvariant()}={value}");
            }

            yield return IniLine.FromSource(kind, section, text, source, first, number);
        }

        // Lines that are indented more than the key continue the value, also after empty lines and comments.
        string ReadValue(string start, ref int last)
        {
            var indent = MeasureIndent(last);
            var value = new StringBuilder(start);
            for (var next = last + 1; next <= source.LineCount; next++)
            {
                var text = Strip(next);
                if (text != "" && MeasureIndent(next) <= indent)
                    break;
                if (text != "")
                    last = next;
                if (text != "" || string.IsNullOrWhiteSpace(source.Line(next)))
                    value.Append('\n').Append(text);
            }

            return value.ToString().TrimEnd();
        }

        int MeasureIndent(int number) => source.Line(number).Length - source.Line(number).AsSpan().TrimStart().Length;

        string Strip(int number)
        {
            var text = source.Line(number).Trim();
            if (text is ['#' or ';', ..])
                return "";
            for (var i = 1; i < text.Length; i++)
                if (inlineComments.Contains(text[i], StringComparison.Ordinal) && char.IsWhiteSpace(text[i - 1]))
                    return text[..i].TrimEnd();
            return text;
        }
    }
}
