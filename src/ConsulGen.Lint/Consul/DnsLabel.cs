using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>Names that work in DNS: up to 63 letters, digits and hyphens (agent/agent.go, all versions).</summary>
internal static class DnsLabel
{
    private const int MaxLength = 63;

    /// <summary>A sentence about what goes wrong with the name in DNS. Null if nothing does.</summary>
    /// <param name="subject">What has the name, such as "this node".</param>
    /// <remarks>Consul itself answers for names with an underscore (tried with 1.7.3 and 1.21.4).</remarks>
    public static string? DescribeProblem(string name, string subject)
    {
        var missing = $"DNS can't find {subject}, because its name";
        foreach (var c in name.EnumerateRunes())
            if (c.Value is not ('-' or '_') && !(c.IsAscii && Rune.IsLetterOrDigit(c)))
                return c.Value == ' ' ? $"{missing} contains a space." : $"{missing} contains `{c}`.";
        if (name.Length > MaxLength)
            return $"{missing} is longer than 63 characters.";
        return name.Contains('_', StringComparison.Ordinal)
            ? $"Some DNS resolvers reject the name of {subject}, because it contains `_`."
            : null;
    }
}

internal static class DatacenterName
{
    /// <summary>
    /// Whether Consul accepts the name. It converts names to lower case, and an empty one means the agent's own
    /// datacenter (tried with 1.1.0 to 1.10.11).
    /// </summary>
    public static bool IsValid(string text) => text.Length == 0 || PlainWord.IsMadeOf(text, "-_");
}

/// <summary>Ids of nodes and secrets of tokens are UUIDs.</summary>
internal static class NodeId
{
    /// <summary>Like Consul, accepts any version and variant (tried with 1.1.0 to 1.10.11).</summary>
    public static bool IsUuid(string text) =>
        text.Length == 36
        && text.Index().All(c => c.Index is 8 or 13 or 18 or 23 ? c.Item == '-' : char.IsAsciiHexDigit(c.Item));
}
