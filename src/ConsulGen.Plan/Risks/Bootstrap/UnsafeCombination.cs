using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Upgrade, general process": one thing at a time, with a snapshot before it.
/// </summary>
internal sealed class UnsafeCombination : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var withChangedBalancers = change
            .LoadBalancers.Where(b => b.Old is null || b.New is null || !b.Keys.IsEmpty)
            .Select(b => b.Balancer.Datacenter)
            .ToHashSet();
        foreach (var datacenter in change.Datacenters.Where(d => d.IsLive && d.New is not null))
        {
            var servers = datacenter.KeptServers.Where(s => s.Restarts).ToList();
            var kinds = servers
                .SelectMany(s => s.Keys)
                .Where(k => k.Class >= ChangeClass.Procedure)
                .Select(k => Kind(k.Path))
                .Distinct()
                .Order(StringComparer.Ordinal)
                .ToList();
            if (datacenter.AddedServers.Concat(datacenter.RemovedServers).Any())
                kinds.Add("the set of servers");
            if (kinds.Count > 1)
                report(
                    Severity.Warning,
                    datacenter.ServersSpan,
                    $"{datacenter.Name} changes {string.Join(", ", kinds[..^1])} and {kinds[^1]} at once. If a step "
                        + "fails, the cause is hard to find, and you must roll back everything.",
                    "Deploy each change separately.",
                    datacenter
                        .Agents.Where(a => datacenter.OldServer(a) is not null || datacenter.NewServer(a) is not null)
                        .Select(a => a.Name),
                    datacenter: datacenter.Name
                );
            else if (servers.Count > 0 && RestartsClients(datacenter) && withChangedBalancers.Contains(datacenter.Name))
                report(
                    Severity.Warning,
                    datacenter.ServersSpan,
                    $"Servers, clients and load balancers in {datacenter.Name} change at once. If something fails, the "
                        + "cause is hard to find.",
                    "Change the servers first, then the clients, then the load balancers.",
                    [datacenter.Name],
                    datacenter: datacenter.Name
                );
        }
    }

    private static bool RestartsClients(DatacenterChange datacenter) =>
        datacenter.Clients.Any(client => client.Restarts);

    /// <summary>The topic of a key, for the message.</summary>
    private static string Kind(string path)
    {
        if (KeyEffects.IsTls(path))
            return "TLS";
        if (path.StartsWith("acl", StringComparison.Ordinal))
            return "ACLs";
        if (path.StartsWith("advertise_addr", StringComparison.Ordinal) || path == "bind_addr")
            return "addresses";
        if (path.StartsWith("ports.", StringComparison.Ordinal))
            return "ports";
        return path switch
        {
            "consul.version" => "the Consul release",
            "consul.service_manager" or "consul.unit" => "the service unit",
            "data_dir" => "the data directory",
            "encrypt" => "the gossip key",
            "node_id" or "node_name" => "node names or IDs",
            _ => $"`{path}`",
        };
    }
}
