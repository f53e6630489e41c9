namespace ConsulGen.Tests;

/// <summary>Prints files of a bundle so that a person can review them.</summary>
internal static class BundleSnapshot
{
    /// <summary>Is inserted into a line that is too long to read.</summary>
    public const string LineBreak = "↩\n        ";

    private const int MaxLineLength = 200;

    /// <summary>An excerpt of up to this many lines is never a diff, so it shows the order of its lines.</summary>
    private const int MaxShortExcerptLines = 15;

    /// <summary>
    /// Prints each file whole, or as a <see cref="LineDiff"/> if that saves at least a third of its lines. The diff
    /// starts from the most similar one of the <paramref name="defaults"/> and the files before it.
    /// </summary>
    /// <param name="defaults">Files that other snapshots show, each with the name of its snapshot.</param>
    public static string Print(IEnumerable<ShownFile> files, IEnumerable<(string Snapshot, ShownFile File)> defaults)
    {
        var text = new StringBuilder();
        var originals = defaults.Select(d => new Original($"{d.Snapshot}:{d.File.Path}", d.File.Lines)).ToList();
        foreach (var file in files)
        {
            var heading = "==== " + file.Path;
            if (file.IsExecutable)
                heading += ", executable";
            if (file.IsExcerpt)
                heading += ", excerpt";
            var nearest = FindNearest(originals, file);
            originals.Add(new(file.Path, file.Lines));
            if (nearest is { Diff.Count: 0 })
            {
                text.Line($"{heading}, same as {nearest.Name}");
                continue;
            }

            text.Line(nearest is null ? heading : $"{heading}, compared with {nearest.Name}");
            foreach (var line in nearest?.Diff ?? [.. file.Lines])
                text.Line(Wrap(line));
            text.Line();
        }

        return text.ToString();
    }

    private static Comparison? FindNearest(List<Original> originals, ShownFile file)
    {
        if (file is { IsExcerpt: true, Lines.Length: <= MaxShortExcerptLines })
            return null;
        var distinctLines = file.Lines.ToHashSet(StringComparer.Ordinal);
        var comparisons =
            from original in originals
            where FormatOf(original.Name, original.Lines) == FormatOf(file.Path, file.Lines)
            let lines = file.IsExcerpt ? FileSelector.Apply(file.Selectors, original.Lines) : original.Lines
            where 3 * lines.Count(distinctLines.Contains) >= file.Lines.Length
            let diff = LineDiff.Create(lines, file.Lines)
            where 3 * diff.Count <= 2 * file.Lines.Length
            select new Comparison(original.Name, diff);
        return comparisons.MinBy(comparison => comparison.Diff.Count);
    }

    /// <summary>The extension of a file, or the first line of a script, whose name can have a dot anywhere.</summary>
    private static string FormatOf(string path, string[] lines) =>
        lines[0].StartsWith("#!", StringComparison.Ordinal) ? lines[0] : Path.GetExtension(path);

    /// <summary>Breaks a long line, if possible after a space or a comma.</summary>
    private static string Wrap(string line)
    {
        if (line.Length <= MaxLineLength)
            return line;
        var separator = line.LastIndexOfAny([' ', ','], MaxLineLength - 1);
        var end = separator >= 0 ? separator + 1 : MaxLineLength;
        return line[..end] + LineBreak + Wrap(line[end..]);
    }

    /// <param name="Name">Ends with the file's path.</param>
    private sealed record Original(string Name, string[] Lines);

    private sealed record Comparison(string Name, List<string> Diff);
}
