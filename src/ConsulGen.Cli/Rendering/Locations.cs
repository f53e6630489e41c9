using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Prints a message for a position, with the line and carets below it.</summary>
internal sealed class LocationText(bool color)
{
    /// <summary>Longer lines are truncated around the position.</summary>
    private const int MaxWidth = 160;

    /// <param name="word">Such as "error".</param>
    /// <param name="tone">The word's color as ANSI codes.</param>
    public void WriteHead(
        SourceSpan span,
        string word,
        string tone,
        string rule,
        string message,
        MaskedSource? source,
        TextWriter output
    )
    {
        var place = span.Exists ? $"{SafeText.Sanitize(span.Path)}:{span.Line}:{span.Column}: " : "";
        output.WriteLine($"{Paint(place, "1")}{Paint(word, tone)} {Paint(rule, "1")}: {SafeText.Sanitize(message)}");
        if (source?.Line(span) is { } line)
            WriteSource(span, line, output);
    }

    public void WriteNote(string name, string text, TextWriter output) =>
        output.WriteLine($"  {Paint(name + ":", "36")} {SafeText.Sanitize(text)}");

    public string Paint(string text, string tone) => color && text.Length > 0 ? $"\u001b[{tone}m{text}\u001b[0m" : text;

    private void WriteSource(SourceSpan span, string line, TextWriter output)
    {
        var column = Math.Clamp(span.Column - 1, 0, line.Length);
        var start = 0;
        if (line.Length > MaxWidth)
            start = TruncatedText.Border(line, Math.Max(0, Math.Min(column - 20, line.Length - MaxWidth)));
        var shown = SafeText.Sanitize(line[start..TruncatedText.Border(line, Math.Min(line.Length, start + MaxWidth))]);
        var length = Math.Clamp(span.Length, 1, Math.Max(1, shown.Length - (column - start)));
        var number = span.Line.ToString(CultureInfo.InvariantCulture);
        output.WriteLine($"  {Paint(number + " |", "34")} {shown}");
        output.WriteLine(
            $"  {Paint(new string(' ', number.Length) + " |", "34")} "
                + $"{new string(' ', column - start)}{Paint(new string('^', length), "31;1")}"
        );
    }
}

/// <summary>A part of one line. <see cref="EndColumn"/> is the column after it, at most the end of the line.</summary>
internal readonly record struct Region(int Line, int Column, int EndColumn)
{
    /// <summary>Without a position, the start of the file.</summary>
    public static Region FromSpan(SourceSpan span)
    {
        if (span.Source is null)
            return new Region(1, 1, 1);
        var endOfLine = span.Source.Line(span.Line).Length + 1;
        return new Region(
            span.Line,
            span.Column,
            Math.Max(span.Column, Math.Min(endOfLine, span.Column + Math.Max(1, span.Length)))
        );
    }
}

/// <summary>
/// Paths for reports, as services compare them with paths in a repository. Inputs already have forward slashes.
/// </summary>
internal static class ReportPath
{
    /// <summary>Relative to the top of the current repository if possible, or else to the current directory.</summary>
    public static string Plain(string path)
    {
        if (Path.Exists(path) && LinkPolicy.WorkTreeOf(".") is { } root && LinkPolicy.IsBelow(path, root))
            return LocalPath.GetRelativePath(root, path);
        var plain = WithoutDots(path);
        var currentDirectory = LocalPath.GetFullPath(".") + '/';
        return plain.StartsWith(currentDirectory, StringComparison.Ordinal) ? plain[currentDirectory.Length..] : plain;
    }

    /// <summary>Removes <c>./</c> and double slashes. Keeps <c>..</c>, because a link can come before it.</summary>
    public static string WithoutDots(string path) =>
        (PortablePath.IsOnShare(path) ? "/" : "")
        + string.Join('/', path.Split('/').Where((part, i) => part != "." && (part.Length > 0 || i == 0)));

    /// <summary>A relative reference, or a <c>file:</c> URI for a file elsewhere.</summary>
    public static string Uri(string path)
    {
        var parts = Plain(path).Split('/');
        var escaped = string.Join('/', parts.Select(System.Uri.EscapeDataString));
        if (parts[0].Length == 0)
            return (PortablePath.IsOnShare(path) ? "file:" : "file://") + escaped;
        var hasDrive = parts[0].Length == 2 && char.IsAsciiLetter(parts[0][0]) && parts[0].EndsWith(':');
        // The drive keeps its colon, so skip its escaped form, such as C%3A.
        return hasDrive ? $"file:///{parts[0]}{escaped[4..]}" : escaped;
    }

    /// <summary>The file of a finding. Without a position, a file of the inventory.</summary>
    public static string Find(SourceSpan span, Compilation compilation) =>
        span.Exists ? Plain(span.Path) : Find(compilation);

    /// <summary>
    /// The file with the inventory's first datacenter or finding. If neither has a position, the inventory's name.
    /// </summary>
    public static string Find(Compilation compilation)
    {
        var places = (compilation.Topology?.Datacenters.Select(d => d.Span) ?? []).Concat(
            compilation.Findings.Select(f => f.Span)
        );
        return Plain(
            places.FirstOrDefault(s => s.Exists) is { Exists: true } place
                ? place.Path
                : compilation.Topology?.Name ?? "inventory"
        );
    }
}

/// <summary>A finding with an id that stays the same in later runs.</summary>
internal sealed record TrackedFinding(Finding Finding, string Path, string Fingerprint);

/// <summary>
/// Identifies findings in later runs, even if other lines changed: by file, rule, the text of the line, and a number if
/// several findings share these. Contains no secrets.
/// </summary>
internal static class Fingerprints
{
    public static IEnumerable<TrackedFinding> Track(IReadOnlyList<Compilation> compilations)
    {
        var seen = new Dictionary<string, int>();
        foreach (var compilation in compilations)
        {
            var source = new MaskedSource(compilation);
            var hashes = new Dictionary<(string Path, string Rule, int Line), string>();
            foreach (var finding in compilation.Findings)
            {
                var path = ReportPath.Find(finding.Span, compilation);
                // Hash each line only once for a rule, because thousands of findings can be on one line.
                var place = (path, finding.Rule, finding.Span.Line);
                if (!hashes.TryGetValue(place, out var hash))
                    hashes[place] = hash = Hash($"{path}\n{finding.Rule}\n{source.Line(finding.Span)?.Trim()}");
                var number = seen.GetValueOrDefault(hash) + 1;
                seen[hash] = number;
                yield return new TrackedFinding(finding, path, $"{hash}:{number}");
            }
        }
    }

    private static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text))[..32];
}
