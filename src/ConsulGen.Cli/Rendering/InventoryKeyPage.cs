using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The page that <c>explain</c> prints for a key of the inventory, with an inventory as an example.</summary>
internal static class InventoryKeyPage
{
    private const string Prefix = "examples/";

    /// <summary>The levels that can have a key, with any names below <c>datacenters</c> and <c>hosts</c>.</summary>
    private static readonly ImmutableArray<(string Name, ImmutableArray<string> Path)> Levels =
    [
        ("inventory", []),
        ("datacenter", ["datacenters", "dc1"]),
        ("servers and clients", ["datacenters", "dc1", "clients"]),
        ("load_balancers", ["datacenters", "dc1", "load_balancers"]),
        ("host", ["datacenters", "dc1", "clients", "hosts", "web1"]),
    ];

    public static IEnumerable<SchemaNode> LevelNodes => Levels.Select(level => SchemaNode.At(level.Path)!);

    /// <summary>Keys with their own example, for suggestions.</summary>
    public static IEnumerable<string> Names => Resources.List(Prefix, ".yml", typeof(InventoryKeyPage).Assembly);

    /// <summary>The first key of a level that has this key below it, such as <c>consul</c>. Null if none has.</summary>
    public static string? FindParent(string key) =>
        (
            from level in Levels
            from parent in SchemaNode.At(level.Path)!.Keys
            where parent.Schema.Keys.Any(child => child.Name == key)
            select parent.Name
        ).FirstOrDefault();

    /// <param name="key">With dots, such as <c>load_balancers.listeners</c>. <c>inventory</c> is the top.</param>
    /// <returns>False if the inventory has no such key.</returns>
    public static bool Write(string key, TextWriter output)
    {
        if (key == "inventory")
        {
            WriteHead(key, SchemaNode.At([])!, output);
            WriteKeys(SchemaNode.At([])!, output);
            return true;
        }

        var path = key.Split('.');
        var places = Levels
            .Select(l => (l.Name, Schema: Find([.. l.Path], path)))
            .Where(l => l.Schema?.Description is not null)
            .ToList();
        // Above the groups, `hosts_from` has only some of its keys.
        if (places.Select(p => p.Schema).MaxBy(schema => schema!.Keys.Count()) is not { } place)
            return false;

        WriteHead(key, place, output);
        var outermost = path.Length == 1 ? "it" : path[0];
        output.WriteLine($"- set {outermost} in: {string.Join(", ", places.Select(p => p.Name))}");
        WriteKeys(place, output);
        var values = place.Values.ToList();
        if (values.Count > 0)
            output.WriteLine($"- example values: {string.Join(", ", values)}");
        if (path[0] == "files")
            WriteTemplateVariables(output);
        if (Example(path) is not { } example)
            return true;
        output.WriteLine();
        output.WriteLine("```yaml");
        output.Write(example);
        output.WriteLine("```");
        return true;
    }

    /// <summary>The name of an item is optional: <c>files.source</c> is <c>files.NAME.source</c>.</summary>
    private static SchemaNode? Find(string[] parent, string[] path)
    {
        if (path is not [var key, .. var rest])
            return SchemaNode.At(parent);
        var node = SchemaNode.At(parent);
        var isKeyOfItem = !HasKey(node) && HasKey(node?.Named);
        return (isKeyOfItem ? Find([.. parent, "NAME", key], rest) : null) ?? Find([.. parent, key], rest);

        bool HasKey(SchemaNode? mapping) => mapping?.Keys.Any(child => child.Name == key) is true;
    }

    private static void WriteHead(string key, SchemaNode place, TextWriter output)
    {
        output.WriteLine($"# {key}");
        output.WriteLine();
        output.WriteLine(place.Description);
        output.WriteLine();
    }

    private static void WriteTemplateVariables(TextWriter output)
    {
        output.WriteLine("- variables of templates:");
        foreach (var (name, shape) in CustomFileVariables.Shapes)
            output.WriteLine($"  - {name}: {shape}");
    }

    private static void WriteKeys(SchemaNode place, TextWriter output)
    {
        Write("keys", place);
        // The only key of a string is `secret`, which few lists accept.
        if ((place.Named ?? place.ItemOrSelf) is { Definition: not "string" } item && item != place)
            Write("keys of each item", item);

        void Write(string label, SchemaNode node)
        {
            if (node.Keys.Select(key => key.Name).Union(node.UsualKeys).ToList() is [_, ..] keys)
                output.WriteLine($"- {label}: {string.Join(", ", keys)}");
        }
    }

    /// <summary>The example of the key or of a parent, or else of any key. Null if none of them uses the key.</summary>
    private static string? Example(string[] path)
    {
        var own = path.Reverse().Intersect(Names).ToList();
        return (own.Count > 0 ? own : Names).Select(Read).FirstOrDefault(text => Has(text, ^1) && Has(text, 0));

        bool Has(string example, Index key) =>
            Regex.IsMatch(example, $@"(^|[\s{{]){Regex.Escape(path[key])}:", RegexOptions.CultureInvariant);
    }

    private static string Read(string name) => Resources.Text($"{Prefix}{name}.yml", typeof(InventoryKeyPage).Assembly);
}
