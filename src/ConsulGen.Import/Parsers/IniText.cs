using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reads files with sections and lines: systemd units, supervisor programs and Ansible inventories.</summary>
internal static class IniText
{
    /// <param name="Section">Without brackets. Empty before the first section.</param>
    /// <param name="Text">Without spaces at both ends. Continued lines are joined.</param>
    public sealed record Line(string Section, string Text, SourceSpan Span)
    {
        /// <summary>Key and value around the first equals sign. Null if there is none.</summary>
        public (string Key, string Value)? Setting =>
            Text.Split('=', 2) is [var key, var value] && key != "" ? (key.TrimEnd(), value.TrimStart()) : null;
    }

    /// <param name="indented">Whether an indented line continues the previous one, as in Python's parser.</param>
    public static IEnumerable<Line> Lines(SourceText source, bool indented = false)
    {
        var section = "";
        for (var number = 1; number <= source.LineCount; number++)
        {
            var line = source.Line(number);
            var text = line.Trim();
            if (text.Length == 0 || text[0] is '#' or ';')
                continue;
            var end = text.IndexOf(']', StringComparison.Ordinal);
            if (text[0] == '[' && end > 0)
            {
                section = text[1..end].Trim();
                continue;
            }

            var span = new SourceSpan(source, number, line.Length - line.TrimStart().Length + 1, text.Length);
            var whole = new List<string>();
            for (; text.EndsWith('\\') && number < source.LineCount; text = source.Line(++number).Trim())
                whole.Add(text[..^1].TrimEnd());
            whole.Add(text);
            while (indented && number < source.LineCount)
            {
                var next = source.Line(number + 1);
                if (string.IsNullOrWhiteSpace(next) || next[0] is not (' ' or '\t'))
                    break;
                whole.Add(next.Trim());
                number++;
            }

            yield return new Line(section, string.Join(' ', whole), span);
        }
    }
}
