using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>What an inventory shows of its cluster. No finding may rest on a part that it doesn't show.</summary>
public static class InventoryScope
{
    /// <summary>
    /// Whether the inventory has all datacenters. False if servers can be joined to a datacenter outside the inventory.
    /// </summary>
    public static bool ShowsAllDatacenters(Topology topology)
    {
        var known = AgentsByAddress.IndexByWanAddress([.. topology.Datacenters]);
        return topology.Datacenters.All(d => ShowsServers(d) && d.Servers.All(JoinsOnlyKnown));

        bool JoinsOnlyKnown(Agent server) =>
            server.DeclaredConfig["primary_gateways"] is null
            && ((string[])["retry_join_wan", "start_join_wan"])
                .SelectMany(key => (server.Config[key] as ListValue)?.Items ?? [])
                .All(item => JoinEntry.Parse(item) is { } entry && known.ContainsKey(entry.Host));
    }

    /// <summary>Whether ACLs keep a program without a token from registering a service.</summary>
    public static bool RestrictsRegistration(Topology topology) =>
        topology.Datacenters.All(datacenter => datacenter.Servers.All(server => server.Acl.DeniesByDefault));

    /// <summary>
    /// Whether the inventory has all objects in Consul. False for an imported cluster, which keeps the objects that you
    /// delete from its inventory.
    /// </summary>
    public static bool ShowsAllObjects(Topology topology) => !topology.IsImported;

    /// <summary>
    /// Whether the inventory has the servers' settings. False if the datacenter's servers are elsewhere, or if
    /// something else configures them.
    /// </summary>
    public static bool ShowsServers(Datacenter datacenter) =>
        !datacenter.Servers.IsEmpty && datacenter.Servers.All(s => s.IsManaged);

    /// <summary>A setting that the inventory lacks for an unmanaged host is unknown, not the default.</summary>
    /// <param name="isSet">Whether the inventory has the setting for this agent.</param>
    public static bool Shows(Agent agent, bool isSet) => isSet || agent.IsManaged;
}
