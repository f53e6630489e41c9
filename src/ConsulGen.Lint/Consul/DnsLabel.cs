namespace ConsulGen.Lint;

/// <summary>Names that work in DNS: up to 63 letters, digits and hyphens (agent/agent.go, all versions).</summary>
public static class DnsLabel
{
    private const int Longest = 63;

    /// <summary>Why DNS can't find the name, such as "contains a space"; null if it can.</summary>
    public static string? ProblemOf(string name)
    {
        foreach (var c in name.EnumerateRunes())
            if (c.Value != '-' && !(c.IsAscii && Rune.IsLetterOrDigit(c)))
                return c.Value == ' ' ? "contains a space" : $"contains `{c}`";
        return name.Length > Longest ? "is longer than 63 characters" : null;
    }
}

public static class DatacenterName
{
    /// <summary>
    /// Whether Consul accepts the name. It converts names to lower case, and an empty one means the agent's own
    /// datacenter (tried with 1.1.0 to 1.10.11).
    /// </summary>
    public static bool IsValid(string text) => text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
}

/// <summary>Ids of nodes and secrets of tokens are UUIDs.</summary>
public static class NodeId
{
    /// <summary>Like Consul, accepts any version and variant (tried with 1.1.0 to 1.10.11).</summary>
    public static bool IsUuid(string text)
    {
        if (text.Length != 36)
            return false;
        for (var i = 0; i < text.Length; i++)
            if (i is 8 or 13 or 18 or 23 ? text[i] != '-' : !char.IsAsciiHexDigit(text[i]))
                return false;
        return true;
    }
}
