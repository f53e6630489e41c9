using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Opens an agent's HTTP API to other machines, for the web UI and for Prometheus.</summary>
internal static class NetworkApi
{
    /// <summary>Adds the port and its addresses, unless the inventory has <c>client_addr</c>.</summary>
    /// <param name="block">The block that asks for it.</param>
    public static void Open(SecurityKeys keys, MapValue block, MapValue? tls, AgentSecurity agent, bool isEncrypted)
    {
        if (isEncrypted)
            Tls.AddHttps(keys, block, agent, Tls.RequestsCertificate(tls, agent));
        if (agent.Host.ClientAddress.Length > 0)
            return;
        var binds = ScalarValue.From(ChooseBinds(agent));
        keys.Add(isEncrypted ? "addresses.https" : "addresses.http", keys.DerivedFrom(null, binds));
    }

    /// <summary>
    /// Opens HTTPS if ACLs deny by default, and if the inventory doesn't say where the API listens. Otherwise, it adds
    /// nothing, and the rule scrape-unreachable-agent names the missing setting.
    /// </summary>
    public static MapValue OpenForPrometheus(MapValue prometheus, MapValue tls, MapValue acl, AgentSecurity agent)
    {
        var keys = new SecurityKeys(prometheus, agent);
        var denies = Denies(acl) && Denies(agent.Declared.Map("acl"));
        var listensElsewhere = agent.Host.ClientAddress.Length > 0 || keys.IsSet("addresses.http");
        var lacksHttps = tls.Flag("https") is false || agent.Declared.Map("ports").Number("https") < 0;
        if (denies && !listensElsewhere && !lacksHttps)
            Open(keys, prometheus, tls, agent, isEncrypted: true);
        return keys.Generated;

        static bool Denies(MapValue block) =>
            block.Flag("enabled") is not false && block["default_policy"] is null or ScalarValue { Text: "deny" };
    }

    private static string ChooseBinds(AgentSecurity agent)
    {
        // Don't add 127.0.0.1 to a loopback address, because Consul rejects an address that is listed twice.
        if (agent.Host.IsLoopback)
            return "${address}";
        // If the host has a DNS name or its own bind_addr, its address may be on none of its interfaces. Listen on all
        // of them then.
        return agent.Host.HasIP && agent.Declared["bind_addr"] is null ? "127.0.0.1 ${address}" : "0.0.0.0";
    }
}
