using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>An agent's <c>http_config.allow_write_http_from</c>.</summary>
internal static class WriteAllowList
{
    public static bool IsSet(Agent agent) => ListNetworks(agent).Any();

    /// <summary>Whether the agent accepts the writes that the site of this host forwards.</summary>
    public static bool LetsSiteWrite(Agent agent, Host proxy)
    {
        var local = SiteUpstream.Find(proxy) is { } upstream ? Listening.LocalAddressOf(agent, upstream.Scheme) : null;
        var source = proxy is Agent ? local ?? proxy.Address : proxy.Address;
        return !IsSet(agent) || ListNetworks(agent).Any(network => Network.Contains(network, source));
    }

    private static IEnumerable<string> ListNetworks(Agent agent) =>
        agent.Config.At("http_config", "allow_write_http_from")?.Texts() ?? [];
}
