using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Go's rules for the proxy of a request. Source: golang.org/x/net/http/httpproxy.</summary>
internal static class ProxyVariables
{
    /// <summary>The variable that sends the agent's requests for this URL to a proxy. Null if they go direct.</summary>
    public static AgentVariable? FindProxy(Agent agent, Uri url)
    {
        if (url.IsLoopback || url.Scheme is not ("http" or "https"))
            return null;
        var exceptions = Find(agent, "NO_PROXY")?.Text.Split(',', StringSplitOptions.TrimEntries) ?? [];
        var isDirect = exceptions.Any(exception => Covers(exception.ToLowerInvariant(), url));
        return isDirect ? null : Find(agent, $"{url.Scheme.ToUpperInvariant()}_PROXY");
    }

    private static AgentVariable? Find(Agent agent, string name) =>
        AgentVariable.Find(agent, name) ?? AgentVariable.Find(agent, name.ToLowerInvariant());

    /// <param name="exception">An item of <c>NO_PROXY</c>: a network, or an address or a domain with an optional port.
    /// </param>
    private static bool Covers(string exception, Uri url)
    {
        var host = url.DnsSafeHost;
        if (exception == "*")
            return true;
        if (Network.IsCidr(exception))
            return Address.IsIP(host) && Network.Contains(exception, host);
        var port = $":{url.Port}";
        if (!Address.IsIP(exception) && exception.EndsWith(port, StringComparison.Ordinal))
            exception = exception[..^port.Length].Trim('[', ']');
        if (Address.IsIP(host))
            return Address.Canonical(exception) == Address.Canonical(host);
        // example.org covers that name and those below it. .example.org and *.example.org cover only the latter.
        var suffix = exception.StartsWith("*.", StringComparison.Ordinal) ? exception[1..] : exception;
        return host == suffix || host.EndsWith("." + suffix.TrimStart('.'), StringComparison.Ordinal);
    }
}
