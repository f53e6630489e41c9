using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Searches the inventory's keys, the placeholders and their descriptions, for <c>explain</c>.</summary>
internal static class KeySearch
{
    private const int MaxResults = 20;

    /// <summary>A longer name doesn't widen its column.</summary>
    private const int MaxColumn = 45;

    /// <summary>These keys only lead to other levels, whose keys are listed without that path.</summary>
    private static readonly string[] LevelKeys =
    [
        "clients",
        "datacenters",
        "groups",
        "hosts",
        "load_balancers",
        "servers",
        "traits",
    ];

    /// <summary>
    /// The keys and placeholders with this name, which can be the end of a path. If there are some, the top-level
    /// keys that start with it follow, such as <c>dns_forward</c> for <c>dns</c>.
    /// </summary>
    public static List<(string Name, string Description)> FindByName(string word)
    {
        var name = word.Trim('$', '{', '}');
        var placeholders = PlaceholderHelp.All.Where(p => p.Placeholder[2..^1].Split('.')[0] == name.Split('.')[0]);
        if (word.StartsWith('$'))
            return [.. placeholders];
        var keys = ListKeys().Where(key => $".{key.Path}".EndsWith($".{word}", StringComparison.Ordinal));
        List<(string Name, string Description)> found = [.. placeholders, .. keys];
        var longer = ListKeys().Where(key => key.Path.StartsWith($"{word}_", StringComparison.Ordinal));
        return found.Count == 0 ? [] : [.. found, .. longer.Where(key => key.Path.Split('.') is [_])];
    }

    /// <summary>Those whose last name has the word come first, and then those whose description has it.</summary>
    public static List<(string Name, string Description)> FindByText(string word)
    {
        var wholeWord = new Regex($@"(?<![a-z]){Regex.Escape(word)}", RegexOptions.IgnoreCase);
        List<(string Name, string Description)> all = [.. PlaceholderHelp.All, .. ListKeys()];
        var named = all.Where(key => wholeWord.IsMatch(key.Name.Split('.')[^1]));
        return [.. named.Union(all.Where(key => wholeWord.IsMatch(key.Description)))];
    }

    public static void Write(List<(string Name, string Description)> found, TextWriter output)
    {
        var shown = found.Take(MaxResults).ToList();
        var width = shown.Select(key => key.Name.Length).Where(length => length <= MaxColumn).DefaultIfEmpty().Max();
        foreach (var (name, description) in shown)
            output.WriteLine($"{name.PadRight(width)}  {description}");
        if (found.Count > MaxResults)
            output.WriteLine($"And {Quantity.Format(found.Count - MaxResults, "more key")}. Try a longer word.");
    }

    /// <summary>Each key once, at its shortest path.</summary>
    private static IEnumerable<(string Path, string Description)> ListKeys()
    {
        var waiting = new Queue<(string Prefix, SchemaNode Node)>(InventoryKeyPage.LevelNodes.Select(n => ("", n)));
        HashSet<string> paths = [];
        HashSet<string> definitions = [];
        while (waiting.TryDequeue(out var parent))
        {
            var node = parent.Node.ItemOrSelf;
            if (parent.Prefix != "" && node.Definition is { } definition && !definitions.Add(definition))
                continue;
            if (node.Named is { } named)
                waiting.Enqueue((parent.Prefix + "NAME.", named));
            // `agent` can define services too, but `services` is their usual place.
            var keys = node.Keys.Where(key => paths.Add(parent.Prefix + key.Name)).OrderBy(key => key.Name == "agent");
            foreach (var (name, child) in keys)
            {
                if (child.Description is { } description)
                    yield return (parent.Prefix + name, description);
                if (parent.Prefix != "" || !LevelKeys.Contains(name))
                    waiting.Enqueue(($"{parent.Prefix}{name}.", child));
            }
        }
    }
}
