using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Agents send gossip and RPC from the address that they bind. With a single address, they reach only that IP version
/// (tried with 1.10.11: two servers elect no leader).
/// </remarks>
internal sealed class IpVersionsDiffer : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            Check(datacenter.Agents, "serf_lan", a => a.AdvertisedAddress, report);
        foreach (var pool in WanPool.Find(topology).Where(p => p.IsCertain))
            Check([.. pool.Members.SelectMany(d => d.Servers)], "serf_wan", AdvertisedAddress.FindWan, report);
    }

    private static void Check(IReadOnlyList<Agent> members, string port, Func<Agent, string> advertised, Report report)
    {
        // address-not-usable reports 0.0.0.0 and ::.
        var usable = members.Where(a => !Address.IsAny(advertised(a))).ToList();
        var withIPv4 = usable.Where(a => Address.IsIPv4(advertised(a))).ToList();
        var withIPv6 = usable.Where(a => Address.IsIPv6(advertised(a))).ToList();
        // The smaller group is probably the mistake.
        var (few, many) = withIPv4.Count < withIPv6.Count ? (withIPv4, withIPv6) : (withIPv6, withIPv4);
        if (few.Count == 0 || !few.Concat(many).Any(a => HasOneAddress(a, port)))
            return;
        report.ForHosts(
            few,
            agent => AdvertisedAddress.SettingOf(agent)?.Span is { Exists: true } span ? span : agent.AddressSpan,
            hosts => $"{hosts.With("uses", "use")} {VersionOf(advertised(few[0]))}, but "
                + $"{new HostList<Agent>(many).With("uses", "use")} "
                + $"{VersionOf(advertised(many[0]))}, so they can't communicate.",
            $"Use {VersionOf(advertised(many[0]))} addresses for all of these hosts."
        );
    }

    private static string VersionOf(string address) => Address.IsIPv4(address) ? "IPv4" : "IPv6";

    private static bool HasOneAddress(Agent agent, string port) =>
        Listening.BindsOf(agent, port) is [var bind] && Address.IsIP(bind) && !Address.IsAny(bind);
}
