using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Reads addresses and networks from which connections are allowed: one or a list.</summary>
internal sealed class NetworkListReader(FindingBag findings)
{
    /// <param name="key">For findings.</param>
    /// <param name="word">A word that is allowed besides addresses.</param>
    public ImmutableArray<string> Read(string key, Value? value, string? word = null)
    {
        if (value is null)
            return [];
        var items = value is ListValue list ? list.Items : [value];
        var sources = ImmutableArray.CreateBuilder<string>();
        foreach (var item in items.OfType<ScalarValue>().Where(i => i.Kind != ScalarKind.Null))
        {
            if (Network.IsValid(item.Text))
                sources.Add(item.Text);
            else if (item.Text == word)
                sources.Add(word);
            else
                findings.Add(
                    "invalid-address",
                    item.Span,
                    $"`{item.Text.Truncate()}` in `{key}` {DescribeMistake(item.Text)}",
                    item.Text.Contains('/', StringComparison.Ordinal)
                        ? "For one host, write only its address. For a network, write its first address and its "
                            + $"prefix length, such as `{ExampleNetwork(item.Text)}`."
                        : "Use an IP address, or a network such as `10.0.0.0/8`."
                            + (word is null ? "" : $" To allow everyone, use `{word}`.")
                );
        }

        return sources.ToImmutable();

        static string ExampleNetwork(string text) =>
            text.Contains(':', StringComparison.Ordinal) ? "2001:db8::/64" : "10.0.1.0/24";
    }

    private static string DescribeMistake(string text)
    {
        if (!Network.IsCidr(text))
            return "is not an IP address or a network.";
        if (text.EndsWith("/0", StringComparison.Ordinal))
            return "means all addresses, because its prefix length is 0.";
        return "could mean one host or its whole network.";
    }
}
