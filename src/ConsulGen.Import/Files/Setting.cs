using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>A key with a value in an imported file, as the file has it.</summary>
/// <param name="Name">With the blocks around it, such as <c>ports.http</c>.</param>
/// <param name="Key">The place of the key.</param>
/// <param name="Values">The places of the value, and of the items of a list.</param>
/// <param name="Around">The places of the blocks around it.</param>
public sealed record Setting(
    string Name,
    SourceSpan Key,
    ImmutableArray<SourceSpan> Values,
    ImmutableArray<SourceSpan> Around
)
{
    public static IEnumerable<Setting> FindAll(MapValue map) => FindAll(map, "", []);

    private static IEnumerable<Setting> FindAll(MapValue map, string prefix, ImmutableArray<SourceSpan> around)
    {
        foreach (var (key, span, value) in map.Entries)
        {
            IEnumerable<MapValue> inner = value switch
            {
                MapValue { IsEmpty: false } block => [block],
                ListValue { Items.IsEmpty: false } list when list.Items.All(i => i is MapValue) =>
                    list.Items.Cast<MapValue>(),
                _ => [],
            };
            // To Consul, null is the same as a missing key.
            if (!inner.Any() && value is not ScalarValue { Kind: ScalarKind.Null })
                yield return new Setting(
                    prefix + key,
                    span,
                    [value.Span, .. (value as ListValue)?.Items.Select(i => i.Span) ?? []],
                    around
                );
            foreach (var block in inner)
                foreach (var setting in FindAll(block, $"{prefix}{key}.", [.. around, span, value.Span, block.Span]))
                    yield return setting;
        }
    }
}
