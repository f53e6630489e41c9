using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The placeholders that exist only inside one instance of a service.</summary>
/// <param name="item">The current item of its <c>loop</c>. Null without a loop.</param>
/// <param name="port">Its <c>port</c> before expansion. Null if it has none.</param>
internal sealed class ServiceScope(Value? item, Value? port)
{
    private const string KeyPrefix = "item.";

    public Value? Item { get; } = item;

    public Value? Port { get; } = port;

    public IEnumerable<string> Names => Item is null ? ["port"] : ["item", "port"];

    /// <summary>The placeholders that have read the item.</summary>
    public List<ItemUse> Uses => field ??= [];

    public static bool IsItemName(string name) =>
        name == "item" || name.StartsWith(KeyPrefix, StringComparison.Ordinal);

    /// <summary>The keys in a name of <see cref="IsItemName"/>. Empty for the whole item.</summary>
    public static string[] ListKeys(string name) => name.Split('.')[1..];

    /// <summary>Returns the value for a name of <see cref="IsItemName"/>, or null if there is none.</summary>
    public Value? FindInItem(string name) => name == "item" ? Item : (Item as MapValue)?.At(ListKeys(name));

    /// <summary>An item for a message, such as <c>`{ branch: stable, port: 9001 }`</c>.</summary>
    public static string DescribeItem(Value item) => $"`{Format(item).Truncate()}`";

    private static string Format(Value value) =>
        value switch
        {
            MapValue map => $"{{ {string.Join(", ", map.Entries.Select(e => $"{e.Key}: {Format(e.Value)}"))} }}",
            ListValue list => $"[{string.Join(", ", list.Items.Select(Format))}]",
            ScalarValue scalar => scalar.Spelling,
            SecretValue or PendingMerge => "a secret",
        };
}

/// <summary>A placeholder such as <c>${item.port}</c>.</summary>
/// <param name="IsLeftOut">Whether its setting is left out, because the item lacks the key.</param>
internal readonly record struct ItemUse(string Name, SourceSpan Span, bool IsLeftOut);
