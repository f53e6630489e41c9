using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The placeholders that exist only inside a service.</summary>
/// <param name="Item">The current item of its <c>loop</c>. Null without a loop.</param>
/// <param name="Port">Null if it has none, and while the port itself is expanded.</param>
internal sealed record ServiceScope(Value? Item, ScalarValue? Port = null)
{
    private const string KeyPrefix = "item.";

    public IEnumerable<string> Names => Item is null ? ["port"] : ["item", "port"];

    public static bool IsOwnName(ReadOnlySpan<char> name) =>
        name is "item" or "port" || name.StartsWith(KeyPrefix, StringComparison.Ordinal);

    /// <summary>Returns the value for a name of <see cref="IsOwnName"/>, or null if there is none.</summary>
    public Value? Find(string name) =>
        name switch
        {
            "port" => Port,
            "item" => Item,
            _ => (Item as MapValue)?.At(name[KeyPrefix.Length..].Split('.')),
        };

    /// <summary>Says why <see cref="Find"/> has no value, as the end of a sentence, and what to do.</summary>
    /// <param name="scope">Null outside of a service.</param>
    public static (string Reason, string Help) ExplainMissing(ServiceScope? scope, string name)
    {
        if (scope is null)
            return ("it doesn't stand in a service", "Use it directly in a definition below `services`.");
        if (name == "port")
            return ("the service has no `port` yet", "Set `port` to a number, or to a variable.");
        if (scope.Item is null)
            return ("the service has no `loop`", "Add a list, such as `loop: [a, b]`.");
        var keys = (scope.Item as MapValue)?.Entries.Select(entry => KeyPrefix + entry.Key) ?? [];
        var close = Suggestion.For(name, keys);
        return (
            $"the item {DescribeItem(scope.Item)} lacks that key",
            close is null ? "Add the key to each item. Its value can be null." : $"Did you mean `${{{close}}}`?"
        );
    }

    /// <summary>An item for a message, such as <c>`{ branch: stable, port: 9001 }`</c>.</summary>
    public static string DescribeItem(Value item) => $"`{Format(item).Truncate()}`";

    private static string Format(Value value) =>
        value switch
        {
            MapValue map => $"{{ {string.Join(", ", map.Entries.Select(e => $"{e.Key}: {Format(e.Value)}"))} }}",
            ListValue list => $"[{string.Join(", ", list.Items.Select(Format))}]",
            ScalarValue scalar => scalar.Spelling,
            _ => "a secret",
        };
}
