using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Splits a unit into lines as systemd does (systemd.syntax(7), and conf-parser.c of 252).</summary>
internal static class SystemdLines
{
    private const string Spaces = " \t";

    public static IEnumerable<IniLine> Read(SourceText source)
    {
        var section = "";
        for (var number = 1; number <= source.LineCount; number++)
        {
            var first = number;
            var joined = new StringBuilder();
            var line = source.Line(number);
            // A comment between continued lines is skipped, and a backslash at its own end means nothing.
            while (!IsComment(line) && Systemd.IsContinued(line))
            {
                joined.Append(line[..^1]).Append(' ');
                do
                    line = source.Line(++number);
                while (IsComment(line));
            }

            var text = joined.Append(line).ToString().AsSpan().Trim(Spaces).ToString();
            var kind = text switch
            {
                "" or ['#' or ';', ..] => IniLineKind.Comment,
                ['[', .., ']'] => IniLineKind.Heading,
                ['[', ..] => IniLineKind.Invalid,
                _ => IniLineKind.Directive,
            };
            if (kind == IniLineKind.Heading)
                section = text[1..^1];
            yield return IniLine.FromSource(kind, section, text, source, first, Math.Min(number, source.LineCount));
        }
    }

    private static bool IsComment(string line) => line.AsSpan().TrimStart(Spaces) is ['#' or ';', ..];
}
