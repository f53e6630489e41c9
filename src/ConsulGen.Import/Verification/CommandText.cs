namespace ConsulGen.Import;

/// <summary>Cuts the lines that start an agent out of the file that contains them.</summary>
internal static class CommandText
{
    public static string Extract(Launch? launch)
    {
        if (launch is null)
            return "";
        if (!launch.UnitFiles.IsEmpty)
            return string.Join(
                '\n',
                launch
                    .UnitFiles.SelectMany(f => IniText.Lines(f))
                    .Where(l => l.Section == "Service")
                    .Select(l => l.Text)
            );
        var lines = launch.Source.Text.Split('\n');
        var end = launch.Span.Line;
        if (launch.Name is null)
        {
            while (end < lines.Length && lines[end - 1].EndsWith('\\'))
                end++;
            return string.Join('\n', lines[(launch.Span.Line - 1)..end])[(launch.Span.Column - 1)..];
        }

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
