using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using DiffPlex;
using DiffPlex.Chunkers;

namespace ConsulGen.Plan;

/// <summary>Shows what unchecked keys do to the files of their hosts.</summary>
internal static class FileDifference
{
    private const int MaxLines = 40;
    private const int MaxVariants = 3;
    private const int MaxLineLength = 200;
    private const int MaxComparisons = 1_000_000;

    /// <summary>A carriage return stays a part of its line.</summary>
    private static readonly CustomFunctionChunker Lines = new(text => text.Split('\n'));

    /// <summary>
    /// For each changed file, a line <c>@ HOST:PATH</c>, and then lines that start with <c>-</c> or <c>+</c>.
    /// </summary>
    /// <param name="hosts">For each host, at least one key. Of those with equal values, it shows the first.</param>
    public static ImmutableArray<string> Describe(List<List<Difference>> hosts, TopologyChange change, ValueText text)
    {
        var variants = new List<List<Difference>>();
        foreach (var keys in hosts)
            if (variants.Count <= MaxVariants && !variants.Exists(shown => HaveEqualValues(shown, keys)))
                variants.Add(keys);
        List<string> lines = [.. variants.Take(MaxVariants).SelectMany(keys => Shorten(ListLines(keys, change), text))];
        if (variants.Count > MaxVariants && lines.Count > 0)
            lines.Add("@ and other values on more hosts");
        return [.. lines];
    }

    /// <summary>Values are equal if they differ only by the host's own name and address.</summary>
    private static bool HaveEqualValues(List<Difference> shown, List<Difference> keys)
    {
        return shown.Zip(keys).All(pair => ValueComparison.AreEqual(Transfer(pair.First.New), pair.Second.New));

        Value? Transfer(Value? value) =>
            value is null ? null : HostPairs.Transfer(value, shown[0].Host!, keys[0].Host!);
    }

    private static List<string> ListLines(List<Difference> keys, TopologyChange change)
    {
        var host = keys[0].NewHost!;
        var machine = change.Pairs.Hosts.Find(host);
        var oldHost = machine.Relation == Relation.Same ? machine.Old : null;
        var oldFiles = ReadFiles(oldHost, change.OldOf(host.Datacenter), other: host);
        var newFiles = ReadFiles(host, change.New, other: oldHost);
        var lines = new List<string>();
        foreach (var path in oldFiles.Keys.Union(newFiles.Keys))
        {
            var old = oldFiles.GetValueOrDefault(path);
            var next = newFiles.GetValueOrDefault(path);
            if (!keys.Exists(key => CanChange(key, (next ?? old)!)))
                continue;
            var isAligned = (next ?? old)!.Kind != FileKind.Custom && IsHcl(path);
            var changed = Compare(old?.Content.Text ?? "", next?.Content.Text ?? "", isAligned);
            if (old is not null && next is not null && DescribeAccess(old) != DescribeAccess(next))
                changed.AddRange([$"- {DescribeAccess(old)}", $"+ {DescribeAccess(next)}"]);

            // The other lines belong to other keys, or to a new host.
            var hasOwnTemplate = oldFiles.Count > 0 && keys.Exists(key => key.KeyPath.Root == "templates");
            if (!hasOwnTemplate && (next ?? old)!.Kind != FileKind.Custom)
                changed.RemoveAll(line => !keys.Exists(key => Mentions(line, key)));
            if (!hasOwnTemplate && next?.Directives is not null)
                changed = WithoutMoved(changed);
            if (changed.Count > 0)
                lines.AddRange([$"@ {host.Name}:{path}", .. changed]);
        }

        return lines;
    }

    /// <summary>Leaves out the lines that have only made room for others. A new order alone keeps its lines.</summary>
    private static List<string> WithoutMoved(List<string> lines)
    {
        var removed = lines.Where(line => line[0] == '-').Select(line => line[1..]);
        var added = lines.Where(line => line[0] == '+').Select(line => line[1..]);
        var (before, after) = (removed.Where(added.Contains).ToList(), added.Where(removed.Contains));
        var others = lines.FindAll(line => !before.Contains(line[1..]));
        return others.Count > 0 && before.SequenceEqual(after) ? others : lines;
    }

    /// <summary>For each template, a line <c>@ NAME</c>, and then the lines that differ in its text.</summary>
    public static ImmutableArray<string> DescribeTemplates(
        IEnumerable<string> names,
        TopologyChange change,
        ValueText text
    )
    {
        var lines = new List<string>();
        foreach (var name in names)
            lines.AddRange([$"@ {name}", .. Compare(Read(name, change.Old), Read(name, change.New))]);
        return Shorten(lines, text);

        static string Read(string name, Topology topology) =>
            topology.Templates.IsLeftOut(name)
                ? ""
                : topology.Templates.FindReplacement(name)?.Text ?? TemplateSet.BuiltInText(name);
    }

    /// <summary>The first lines, without secrets and control characters.</summary>
    public static ImmutableArray<string> Shorten(List<string> lines, ValueText text, int maxLines = MaxLines)
    {
        var shown = lines.Take(maxLines).Select(line => text.FormatFileLine(line).Truncate(MaxLineLength));
        if (lines.Count > maxLines)
            shown = shown.Append($"@ and {Quantity.Format(lines.Count - maxLines, "more line")}");
        return [.. shown];
    }

    /// <summary>Whether the result of <see cref="Describe"/> has lines about this key.</summary>
    public static bool Shows(ImmutableArray<string> lines, Difference key) =>
        key.KeyPath.Root switch
        {
            "files" => lines.Any(line => line.EndsWith($":{key.Name["files.".Length..]}", StringComparison.Ordinal)),
            "templates" => !lines.IsEmpty,
            _ => lines.Any(line => Mentions(line, key)),
        };

    private static bool Mentions(string line, Difference key)
    {
        string[] names = key.KeyPath.Name == Nginx.FirstRule ? ["allow", "deny"] : [new KeyPath(key.Name).Name];
        return !line.EndsWith('{') && line.Split(' ', '=', '"', ';').Intersect(names).Any();
    }

    private static bool CanChange(Difference key, HostFile file) =>
        file.Kind == FileKind.Custom
            ? key.Name == "files." + file.Path
            : FileCauses.CanChange(new KeyPath(key.Name), file.Kind, file.Keys);

    private static string DescribeAccess(HostFile file) => $"mode {file.Mode} {file.Owner}:{file.Group}";

    /// <summary>The host's files by path. A file is empty if it may contain a secret.</summary>
    /// <param name="other">The same host in the other inventory. A file that is private there is empty too.</param>
    private static Dictionary<string, HostFile> ReadFiles(Host? host, Topology topology, Host? other)
    {
        if (host is not { IsManaged: true })
            return [];
        var ofApps = host is Agent agent ? AppFile.ListFor(agent, topology).Where(file => file.IsOwn) : [];
        var privateFiles = topology.GetCustomFiles(host).Where(own => own.IsHidden).Select(own => own.File)
            .Concat(other?.CustomFiles.Where(file => file.IsPrivate) ?? []);
        var paths = ofApps.Select(own => own.File.Path).Concat(privateFiles.Select(own => own.Path));
        var hidden = paths.Select(host.ResolveLinks).ToHashSet();
        return new HostPart(host, topology)
            .Placed.Select(file => hidden.Contains(file.Path) ? file with { Content = new Content("") } : file)
            .ToDictionary(file => file.Path);
    }

    /// <summary>The lines that differ, each after <c>-</c> or <c>+</c>. Empty lines don't count.</summary>
    /// <param name="isAligned">Whether it is generated HCL, whose equals signs move with the longest key.</param>
    public static List<string> Compare(string oldText, string newText, bool isAligned = false)
    {
        var old = oldText.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var next = newText.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var start = old.AsSpan().CommonPrefixLength(next);
        var linesFromEnd = old.Skip(start).Reverse().Zip(next.Skip(start).Reverse());
        var end = linesFromEnd.TakeWhile(pair => pair.First == pair.Second).Count();
        var before = old[start..^end];
        var after = next[start..^end];
        if ((long)before.Length * after.Length > MaxComparisons)
            return Mark(before, after);

        var left = isAligned ? [.. before.Select(WithoutAlignment)] : before;
        var right = isAligned ? [.. after.Select(WithoutAlignment)] : after;
        var lines = new List<string>();
        foreach (var hunk in FindHunks(left, right))
            lines.AddRange(Mark(before[hunk.Removed], after[hunk.Added]));
        var block = Mark(before, after);
        var differsOnlyInSpaces = lines.Count == 0;
        if (differsOnlyInSpaces)
            return block;

        // Moved lines are clearest with the lines between them. But a long block would be cut off before they appear.
        var removed = lines.Where(line => line[0] == '-').Select(line => line[1..]).ToHashSet();
        var onlyMoves = removed.SetEquals(lines.Where(line => line[0] == '+').Select(line => line[1..]));
        return onlyMoves && block.Count <= MaxLines ? block : lines;
    }

    /// <summary>The lines of each text that aren't in their longest common subsequence.</summary>
    public static IEnumerable<(Range Removed, Range Added)> FindHunks(string[] old, string[] next) =>
        // Each line gets a prefix, because DiffPlex takes one empty line for no line.
        from block in Differ.Instance.CreateDiffs(Join(old), Join(next), false, false, Lines).DiffBlocks
        select (
            block.DeleteStartA..(block.DeleteStartA + block.DeleteCountA),
            block.InsertStartB..(block.InsertStartB + block.InsertCountB)
        );

    private static string Join(string[] lines) => string.Join('\n', lines.Select(line => " " + line));

    public static bool IsHcl(string path) => path.EndsWith(".hcl", StringComparison.Ordinal);

    private static string WithoutAlignment(string line) =>
        string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static List<string> Mark(string[] removed, string[] added) =>
        [.. removed.Select(line => $"- {line}".TrimEnd()), .. added.Select(line => $"+ {line}".TrimEnd())];
}
