using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What the default policies leave open to a request without a token at one agent's API. The agent's own settings
/// protect its endpoints, and the servers' settings protect the data. False means protected or unknown. The rights of
/// the anonymous token and of a default token come on top.
/// </summary>
/// <param name="ControlsAgent">Whether it may call <c>/v1/agent</c>, such as to register a check.</param>
/// <param name="ChangesData">Whether it may read and write what servers store, such as keys and the catalog.</param>
/// <remarks>Run with 1.22.7, for each combination of settings. See ResolveToken in agent/consul/acl.go.</remarks>
public readonly record struct AnonymousAccess(bool ControlsAgent, bool ChangesData)
{
    public bool IsOpen => ControlsAgent || ChangesData;

    public static AnonymousAccess FromAgent(Agent agent, Datacenter datacenter)
    {
        var knownServers = datacenter.Servers.Where(server => ReferenceEquals(server, agent) || ShowsPolicy(server));
        var changesData = knownServers.Any(server => !server.Acl.DeniesByDefault);
        // With auto_config, and before 1.4.0, a client gets the default policy from the servers.
        var followsServers =
            agent.Automatic.RequestsConfiguration
            || (agent is { IsServer: false, Acl.IsOn: true } && !agent.Version.Has(Feature.AclStanza));
        if (followsServers)
            return new(changesData, changesData);
        // A client turns its ACLs off when the servers answer that they have none.
        var turnsAclsOff =
            !agent.IsServer && !agent.Version.Has(Feature.ClientAclsNeedServerAcls) && ServersLackAcls(datacenter);
        var hasUnknownPolicy = agent is { IsServer: false, Acl.IsOn: true } && !ShowsPolicy(agent);
        return new(!(agent.Acl.DeniesByDefault || hasUnknownPolicy) || turnsAclsOff, changesData);
    }

    /// <summary>Whether the inventory shows that ACLs are off on all servers.</summary>
    public static bool ServersLackAcls(Datacenter datacenter) =>
        InventoryScope.ShowsServers(datacenter) && !datacenter.Servers.Any(server => server.Acl.IsOn);

    /// <summary>What is open, as the end of a sentence that begins with "Anyone can".</summary>
    public string Describe() =>
        (ControlsAgent, ChangesData) switch
        {
            (true, true) => "control the agent, and read and change the cluster's data",
            (true, false) => "control the agent, such as remove its services or make it leave",
            (false, true) => "read and change the cluster's data",
            (false, false) => throw new InvalidOperationException("Nothing is open."),
        };

    /// <summary>A clause that says whose settings leave it open.</summary>
    public string DescribeCause() =>
        this switch
        {
            { ChangesData: false } => "the agent's own settings don't deny requests without a token",
            { ControlsAgent: false } => "the servers' settings don't deny requests without a token",
            _ => "ACLs don't deny requests without a token",
        };

    /// <summary>The help if only the agent or only the servers allow by default. Null if both do.</summary>
    public string? SuggestMissingSettings(Agent agent)
    {
        if (ControlsAgent && ChangesData)
            return null;
        var settings = agent.Version.Has(Feature.AclStanza)
            ? "`acl.enabled: true` and `acl.default_policy: deny`"
            : "`acl_datacenter`";
        return $"Set {settings} on the {(ControlsAgent ? "agent" : "servers")} too.";
    }

    private static bool ShowsPolicy(Agent agent) =>
        InventoryScope.Shows(agent, agent.Acl is { IsOn: true, DefaultPolicy: ScalarValue });
}
