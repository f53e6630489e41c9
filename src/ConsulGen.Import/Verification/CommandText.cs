using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>Cuts the unit or program of an agent out of the file that contains them.</summary>
internal static class CommandText
{
    public static string Extract(Launch? launch)
    {
        if (launch?.Name is null)
            return "";
        if (!launch.UnitFiles.IsEmpty)
            return string.Join(
                '\n',
                launch
                    .UnitFiles.SelectMany(f => IniFile.Parse(f).Directives)
                    .Where(l => l.Section == "Service")
                    .Select(l => l.Text)
            );
        var lines = launch.Source.Text.Split('\n');
        var end = launch.Span.Line;
        // Each supervisor program has its own section.
        var start = launch.Span.Line - 1;
        while (start > 0 && !lines[start].StartsWith('['))
            start--;
        while (end < lines.Length && !lines[end].StartsWith('['))
            end++;
        return string.Join('\n', lines[start..end].Where(line => !IsComment(line.TrimStart())));

        static bool IsComment(string line) => line.StartsWith('#') || line.StartsWith(';');
    }
}
