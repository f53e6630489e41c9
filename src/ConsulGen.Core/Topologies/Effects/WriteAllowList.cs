using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>An agent's <c>http_config.allow_write_http_from</c>.</summary>
public static class WriteAllowList
{
    public static bool IsSet(Agent agent) => ListNetworks(agent).Any();

    /// <summary>Whether the list doesn't keep the callers on this path from writing.</summary>
    public static bool LetsWrite(AccessPath path)
    {
        var (agent, proxy) = (path.Agent, path.Entrance);
        if (!path.IsApi || !IsSet(agent))
            return true;
        if (path.IsDirect)
            return ListNetworks(agent).Any(network => network.EndsWith("/0", StringComparison.Ordinal));
        // The agent sees only the address of the proxy.
        var source = proxy is Agent ? Listening.LocalAddressOf(agent, path.Port) ?? proxy.Address : proxy.Address;
        return ListNetworks(agent).Any(network => Network.Contains(network, source));
    }

    private static IEnumerable<string> ListNetworks(Agent agent) =>
        agent.Config.At("http_config", "allow_write_http_from")?.Texts() ?? [];
}
