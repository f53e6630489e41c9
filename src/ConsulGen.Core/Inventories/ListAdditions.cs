using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Finds keys with a plus, which add to an inherited list: <c>"tags+": [a]</c> becomes the key <c>tags</c> with <see
/// cref="YamlScalar.Adds"/>. If the mapping also has <c>tags</c>, the items are added to that.
/// </summary>
internal sealed class ListAdditions
{
    /// <summary>Blocks that can contain lists.</summary>
    private static readonly ImmutableHashSet<string> Blocks =
    [.. LevelKey.All.Where(key => key.IsMap && key.Name != "consul").Select(key => key.Name)];

    /// <summary>Keys whose children have names that the user chooses.</summary>
    private static readonly ImmutableHashSet<string> Named = ["datacenters", "groups", "hosts", "traits"];

    private readonly FindingBag _findings;

    private ListAdditions(FindingBag findings) => _findings = findings;

    public static YamlMapping Mark(YamlMapping root, FindingBag findings) =>
        new ListAdditions(findings).RewriteLevel(root);

    private YamlMapping RewriteLevel(YamlMapping level) =>
        Changed(level, (key, value) =>
        {
            if (Blocks.Contains(key))
                return RewriteBlock(value);
            if (Named.Contains(key) && value is YamlMapping names)
                return Changed(names, (_, named) => RewriteIfLevel(named));
            return RewriteIfLevel(value);
        });

    private YamlNode RewriteIfLevel(YamlNode node) => node is YamlMapping level ? RewriteLevel(level) : node;

    private YamlNode RewriteBlock(YamlNode node) =>
        node switch
        {
            YamlMapping mapping => Marked(Changed(mapping, (_, value) => RewriteBlock(value))),
            YamlSequence sequence => Changed(sequence),
            YamlScalar => node,
        };

    private YamlMapping Marked(YamlMapping mapping)
    {
        if (!mapping.Entries.Any(e => IsAdding(e.Key)))
            return mapping;
        var entries = mapping.Entries.Where(e => !IsAdding(e.Key)).ToList();
        foreach (var entry in mapping.Entries.Where(e => IsAdding(e.Key)))
        {
            if (Items(entry.Value) is not { } items)
            {
                _findings.Add(
                    "wrong-type",
                    entry.Value.Span.Length > 0 ? entry.Value.Span : entry.Key.Span,
                    $"`{entry.Key.Text.Truncate()}` must be a list, because a key that ends in `+` adds "
                        + "items to an inherited list.",
                    "To add items, write them as a list. To replace the value, remove the `+` from the key."
                );
                continue;
            }

            var name = entry.Key.Text[..^1];
            var at = entries.FindIndex(e => e.Key.Text == name);
            if (at < 0)
                entries.Add(
                    new YamlEntry(
                        new YamlScalar(entry.Key.Span, name, plain: false) { Adds = true },
                        new YamlSequence(entry.Value.Span, [.. items])
                    )
                );
            else if (Items(entries[at].Value) is { } first)
                entries[at] = entries[at] with
                {
                    Value = new YamlSequence(entries[at].Value.Span, [.. first, .. items]),
                };
            else
                _findings.Add(
                    "wrong-type",
                    entries[at].Value.Span,
                    $"`{entry.Key.Text.Truncate()}` at {entry.Key.Span.Describe(entries[at].Value.Span)} "
                        + $"adds items to `{name.Truncate()}`, but that is not a list.",
                    $"Make `{name.Truncate()}` a list, or remove `{entry.Key.Text.Truncate()}`."
                );
        }

        return mapping.With(entries);
    }

    private static bool IsAdding(YamlScalar key) => key.Text.Length > 1 && key.Text.EndsWith('+');

    /// <summary>The items of a list, or a placeholder that can stand for a list.</summary>
    internal static IEnumerable<YamlNode>? Items(YamlNode value) =>
        value switch
        {
            YamlSequence list => list.Items,
            YamlScalar scalar
                when scalar.Text.StartsWith("${", StringComparison.Ordinal) && scalar.Text.EndsWith('}') => [scalar],
            YamlScalar or YamlMapping => null,
        };

    /// <summary>Returns the same mapping if nothing changes.</summary>
    private static YamlMapping Changed(YamlMapping mapping, Func<string, YamlNode, YamlNode> change)
    {
        YamlEntry[]? entries = null;
        for (var i = 0; i < mapping.Entries.Length; i++)
        {
            var entry = mapping.Entries[i];
            var value = change(entry.Key.Text, entry.Value);
            if (ReferenceEquals(value, entry.Value))
                continue;
            entries ??= [.. mapping.Entries];
            entries[i] = entry with { Value = value };
        }

        return entries is null ? mapping : mapping.With(entries);
    }

    private YamlSequence Changed(YamlSequence sequence)
    {
        YamlNode[]? items = null;
        for (var i = 0; i < sequence.Items.Length; i++)
        {
            var item = RewriteBlock(sequence.Items[i]);
            if (ReferenceEquals(item, sequence.Items[i]))
                continue;
            items ??= [.. sequence.Items];
            items[i] = item;
        }

        return items is null ? sequence : new YamlSequence(sequence.Span, [.. items]);
    }
}
