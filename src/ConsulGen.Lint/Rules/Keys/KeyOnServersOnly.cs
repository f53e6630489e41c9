namespace ConsulGen.Lint;

/// <remarks>
/// The agent that gets a request applies these keys: agent/dns.go, kvs_endpoint.go and txn_endpoint.go.
/// </remarks>
internal sealed class KeyOnServersOnly()
    : LintRule("key-on-servers-only", Severity.Info, "Servers have a setting that their clients need too")
{
    private static readonly ImmutableArray<string> ApiKeys = ["limits.kv_max_value_size", "limits.txn_max_req_len"];

    private static readonly ImmutableArray<string> DnsKeys = ["alt_domain", "recursors"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Servers is not [var server, ..])
                continue;
            var clients = topology.DistinctConfigs.RemoveAll(a => a.IsServer || a.Datacenter != datacenter.Name);
            foreach (var key in ApiKeys)
                Check(server, clients, key, "API requests", report);
            // Without `dns_forward`, hosts may ask only the servers.
            var dnsConfig = server.Config.Map("dns_config").Entries.Select(e => "dns_config." + e.Key);
            foreach (var key in DnsKeys.Concat(dnsConfig))
                Check(server, clients.RemoveAll(c => c.DnsForward is null), key, "DNS queries", report);
        }
    }

    private static void Check(Agent server, ImmutableArray<Agent> clients, string key, string requests, Report report)
    {
        var path = key.Split('.');
        if (
            server.Config.At(path) is { } value
            && !EffectiveDefault.IsDefault(key, value, server)
            && !clients.IsEmpty
            && clients.All(c => c.Config.At(path) is null)
        )
            report(
                server.PlaceOf(value),
                $"`{key}` doesn't apply to {requests} that programs send to their local client, because only the "
                    + $"servers have it.",
                "Move it to the datacenter's `agent` section, so that clients get it too."
            );
    }
}
