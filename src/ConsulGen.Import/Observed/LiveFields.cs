using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>What the fields of objects in Consul mean. The engine's <c>fields.py</c> reads the same table.</summary>
internal static class LiveFields
{
    private static readonly JsonNode Table = JsonNode.Parse(
        Resources.Text("live-fields.json", typeof(LiveFields).Assembly)
    )!;

    /// <summary>
    /// The fields whose texts are names or keywords. All other texts can be secrets. A key in a free map counts only
    /// as <c>MAP.KEY</c>.
    /// </summary>
    public static HashSet<string> Shown { get; } = Read("shown");

    /// <summary>Users choose the keys below these, and an empty value there has a meaning.</summary>
    public static HashSet<string> FreeMaps { get; } = Read("free_maps");

    /// <summary>Users choose the keys below these, but the values are Consul's structures again.</summary>
    public static HashSet<string> NamedBlocks { get; } = Read("named_blocks");

    /// <summary>Consul makes no difference between an empty block with one of these names, and none.</summary>
    public static HashSet<string> WithoutEmptyBlock { get; } = [.. Read("always_present"), .. FreeMaps, .. NamedBlocks];

    /// <summary>Consul sets these itself, at any depth.</summary>
    public static HashSet<string> Derived { get; } = Read("derived");

    private static HashSet<string> Read(string list) =>
        new(Table[list]!.AsArray().Select(name => $"{name}"), StringComparer.OrdinalIgnoreCase);
}
