using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>The keys exist since Consul 1.8.0: github.com/hashicorp/consul issue 7628.</remarks>
internal sealed class GossipNetworkExcludesAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            Check("serf_lan_allowed_cidrs", datacenter.Agents, AdvertisedAddress.Find, report);
        foreach (var pool in WanPool.Find(topology))
            Check(
                "serf_wan_allowed_cidrs",
                [.. pool.Members.SelectMany(d => d.Servers)],
                AdvertisedAddress.FindWan,
                report
            );
    }

    private static void Check(string key, IReadOnlyList<Agent> members, Func<Agent, string> address, Report report)
    {
        // Agents share the list of their group, so each list is checked once.
        foreach (var group in members.Where(a => a.Config[key] is ListValue).GroupBy(a => a.Config[key]))
        {
            var networks = ((ListValue?)group.Key)?.Items.OfType<ScalarValue>().Select(i => i.Text.Trim()).ToList()
                ?? [];
            // A list with a malformed network is skipped, because the rule invalid-cidr reports it.
            if (networks.Count == 0 || !networks.TrueForAll(Network.IsCidr))
                continue;
            var excluded = members
                .Where(a => Address.IsIP(address(a)) && !networks.Exists(n => Network.Contains(n, address(a))))
                .ToList();
            report.ForHosts(
                excluded,
                _ => group.First().SpanOf(group.Key),
                hosts => $"`{key}` doesn't contain the address of {hosts}. Consul ignores gossip "
                    + $"from other addresses, so {(hosts.Count == 1 ? "this host" : "these hosts")} can't join.",
                hosts => $"Add a network that contains {address(hosts.First)} to `{key}`, in CIDR notation."
            );
        }
    }
}
