namespace ConsulGen.Plan;

/// <summary>What the playbook does to a host, from least to most.</summary>
public enum HostUpdate
{
    None,

    /// <summary>Only files change that Consul doesn't read.</summary>
    Files,

    Reload,

    Restart,

    /// <summary>The old agent leaves the cluster, and a new one joins without its data.</summary>
    Replace,

    Add,

    Remove,
}

/// <summary>The change of an agent or a load balancer.</summary>
/// <param name="Host">The new host, or the old one if it is removed.</param>
public readonly record struct HostChange(Host Host, HostUpdate Update, ImmutableArray<KeyChange> Keys)
{
    /// <summary>server, client or load balancer.</summary>
    public string Role => RoleOf(Host);

    public static string RoleOf(Host host) => (host as Agent)?.Role.Name ?? "load balancer";
}

/// <summary>Makes the decisions of the playbook and of <c>install.sh</c> from the inventories.</summary>
internal static class HostUpdates
{
    public static HostUpdate Find(AgentChange change, Topology before, Topology after)
    {
        var (old, next, keys) = (change.Old, change.New, change.Keys);
        if (old is null || next is null)
            return old is null ? HostUpdate.Add : HostUpdate.Remove;
        if (IsReplaced(old, next))
            return HostUpdate.Replace;
        if (keys.All(k => k.IsInNoFile))
            return HostUpdate.None;
        if (keys.Any(k => k.Class >= ChangeClass.Restart))
            return HostUpdate.Restart;
        if (keys.All(k => k.IsInNoFile || IsBesideConsul(k.Path, next)))
            return HostUpdate.Files;
        return RestartHash.Compute(old, before) == RestartHash.Compute(next, after)
            ? HostUpdate.Reload
            : HostUpdate.Restart;
    }

    /// <summary>The engine knows a host by its datacenter and name, and compares its identity.</summary>
    public static bool IsReplaced(Host old, Host next) =>
        (old.Datacenter, old.Name) != (next.Datacenter, next.Name)
        || HostIdentity.FromHost(old) != HostIdentity.FromHost(next);

    private static bool IsBesideConsul(string path, Agent agent) =>
        path is "backup" or "dns_forward" or "firewall"
        || path.StartsWith("apps.", StringComparison.Ordinal)
        || (
            path.StartsWith("files.", StringComparison.Ordinal)
            && !path.StartsWith($"files.{agent.Install.ConfigDir}/", StringComparison.Ordinal)
        );
}
