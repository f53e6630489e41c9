namespace ConsulGen.Lint;

/// <summary>
/// Addresses of checks and metrics that Consul passes to Go's net.Dial: a host and a port, which can be a name such as
/// <c>syslog</c> (tried with 1.10.11 and 1.18.2).
/// </summary>
internal static class DialAddress
{
    /// <summary>Why a connection fails, as the end of a sentence, and the fix. Null if it can work.</summary>
    public static (string Problem, string Help)? FindProblem(string address)
    {
        var scheme = address.IndexOf("://", StringComparison.Ordinal);
        if (scheme >= 0)
            return (
                "begins with a protocol, but must be `HOST:PORT`",
                $"Write only the host and the port: `{HostAndPort(address[(scheme + 3)..])}`."
            );
        var portColon = address.LastIndexOf(':');
        var endsWithBracket = address.EndsWith(']');
        // A name or an IPv4 address has one colon, before its port.
        var isIPv6 = address.IndexOf(':', StringComparison.Ordinal) != portColon;
        if (isIPv6 && !endsWithBracket && address[portColon - 1] != ']')
            return ("has an IPv6 address without brackets", "Write `[ADDRESS]:PORT`, such as `[${address}]:80`.");
        // Without a host, Go dials the local machine (net.Dial).
        var hasPort = portColon >= 0 && portColon < address.Length - 1 && !endsWithBracket;
        return hasPort ? null : ("has no port", $"Write `{address.TrimEnd(':')}:PORT`.");
    }

    /// <summary>
    /// Suggests <c>HOST:PORT</c> for the part of a URL after <c>://</c>. Missing parts stay placeholders.
    /// </summary>
    private static string HostAndPort(string afterScheme)
    {
        var host = afterScheme.Split('/')[0].Split('@')[^1].TrimEnd(':');
        if (host.Length == 0)
            return "HOST:PORT";
        if (host.Contains(':', StringComparison.Ordinal) && !host.EndsWith(']'))
            return host;
        return host + ":PORT";
    }
}
