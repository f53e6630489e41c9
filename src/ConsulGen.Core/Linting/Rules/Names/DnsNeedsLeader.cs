using ConsulGen.Core.Consul.Values;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Names;

/// <remarks>agent/dns.go; github.com/hashicorp/consul issues 1554, 1888 and 2460.</remarks>
internal sealed class DnsNeedsLeader()
    : LintRule("dns-needs-leader", Severity.Info, "DNS lookups fail while a datacenter has no leader")
{
    private const int ShortSeconds = 60;

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Ports["dns"] > 0))
        {
            var dns = agent.Config.Map("dns_config");
            if (dns.Flag("allow_stale") is false)
                report(
                    agent.PlaceOf(dns["allow_stale"]),
                    "DNS lookups fail while there is no leader, because `allow_stale` is `false`.",
                    "Remove `allow_stale`, so that any server can answer."
                );
            else if (GoDuration.Seconds(dns.Text("max_stale")) is > 0 and < ShortSeconds)
                report(
                    agent.PlaceOf(dns["max_stale"]),
                    "DNS lookups fail if there is no leader for longer than `max_stale`.",
                    "Remove `max_stale`, so that servers keep answering with the data that they have."
                );
        }
    }
}
