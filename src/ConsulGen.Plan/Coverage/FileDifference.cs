using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Shows what unchecked keys do to the files of one host.</summary>
internal static class FileDifference
{
    private const int MaxLines = 40;
    private const int MaxLineLength = 200;

    /// <summary>
    /// For each changed file, a line <c>@ HOST:PATH</c>, and then lines that start with <c>-</c> or <c>+</c>.
    /// </summary>
    /// <param name="keys">At least one, all of the same host.</param>
    public static ImmutableArray<string> Describe(List<UncheckedKey> keys, TopologyChange change, ValueText text)
    {
        var host = keys[0].New;
        var oldFiles = ReadFiles(keys[0].Old, change.OldOf(host.Datacenter));
        var newFiles = ReadFiles(host, change.New);
        var lines = new List<string>();
        foreach (var path in oldFiles.Keys.Union(newFiles.Keys))
        {
            var changed = Compare(oldFiles.GetValueOrDefault(path, []), newFiles.GetValueOrDefault(path, []));
            // All lines of a new host are new.
            if (oldFiles.Count == 0 && !keys.Exists(key => key.Path == "files." + path))
                changed.RemoveAll(line => !keys.Exists(key => Mentions(line, key)));
            if (changed.Count > 0)
                lines.AddRange([$"@ {host.Name}:{path}", .. changed]);
        }

        var shown = lines.Take(MaxLines).Select(line => text.FormatFileLine(line).Truncate(MaxLineLength));
        if (lines.Count > MaxLines)
            shown = shown.Append($"@ and {Quantity.Format(lines.Count - MaxLines, "more line")}");
        return [.. shown];
    }

    private static bool Mentions(string line, UncheckedKey key) =>
        line.Split(' ', '=', '"', ';').Contains(key.Path.Split('.')[^1]);

    private static Dictionary<string, string[]> ReadFiles(Host? host, Topology topology)
    {
        if (host is not { IsManaged: true })
            return [];
        return BundleBuilder
            .PlacedFiles(host, topology)
            .Where(file => !MayBeSecret(file, host))
            .ToDictionary(file => file.Path, file => file.Content.Text.Split('\n').Where(line => line != "").ToArray());
    }

    /// <summary>Whether it is a team's own file that other users can't read.</summary>
    private static bool MayBeSecret(HostFile file, Host host) =>
        file.Mode[^1] < '4' && host.CustomFiles.Any(own => own.Path == file.Path);

    private static List<string> Compare(string[] old, string[] next)
    {
        var start = old.AsSpan().CommonPrefixLength(next);
        var end = old.Skip(start).Reverse().Zip(next.Skip(start).Reverse()).TakeWhile(p => p.First == p.Second).Count();
        var before = old[start..^end];
        var after = next[start..^end];
        var removed = before.ExceptBy(after.Select(WithoutAlignment), WithoutAlignment).ToArray();
        var added = after.ExceptBy(before.Select(WithoutAlignment), WithoutAlignment).ToArray();
        var oldOrder = before.Except(removed).Select(WithoutAlignment);
        var newOrder = after.Except(added).Select(WithoutAlignment);
        var hasMovedLines = !oldOrder.SequenceEqual(newOrder) || (removed.Length == 0 && added.Length == 0);
        return hasMovedLines ? Mark(before, after) : Mark(removed, added);
    }

    /// <summary>A longer key moves the equals signs of its neighbors in HCL.</summary>
    private static string WithoutAlignment(string line) =>
        string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static List<string> Mark(string[] removed, string[] added) =>
        [.. removed.Select(line => $"- {line}".TrimEnd()), .. added.Select(line => $"+ {line}".TrimEnd())];
}
