using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Makes the host's resolver send queries for Consul's domains to the agent, and no others. So the agent may use this
/// resolver as a recursor without a loop.
/// </summary>
internal sealed class DnsForwardEmitter : IAgentEmitter
{
    /// <summary>
    /// The longest name of the link. An interface's name has at most 15 characters, and the name of the link's other
    /// end is one character longer.
    /// </summary>
    private const int LongestLink = 14;

    public ImmutableArray<string> Keys { get; } = ["dns_forward"];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent { Resolver: { } resolver })
            yield return new(
                resolver == DnsResolver.SystemdResolved ? $"{host.Unit}-dns" : resolver.ToWord(),
                $"Makes {resolver.ToWord()} send the queries for Consul's domain to the agent, "
                    + $"**for the whole machine**.{DescribeTuning(resolver)}"
            );
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (agent.DnsForward is not { Resolver: var resolver } || DnsService.FromAgent(agent) is not { } dns)
            return [];
        // Skip invalid domains, which a rule reports.
        var domains = DnsService.DomainsOf(agent).Where(Address.IsName).ToList();
        if (domains.Count == 0)
            return [];
        var unit = agent.Install.Unit;
        var service = HostTools.ResolvedService(agent);
        var link = service.Length <= LongestLink ? service : $"dns-{new Content(service).Hash[..8]}";
        var model = new DnsForwardModel(unit, domains, dns.Address, dns.Port, link);
        var (path, template, reader) = resolver switch
        {
            DnsResolver.SystemdResolved => (
                $"{agent.Install.UnitDir}/{service}.service",
                "resolved.service",
                new ExtraUnit($"{service}.service", ExtraUnitKind.Dedicated)
            ),
            DnsResolver.Dnsmasq => ($"/etc/dnsmasq.d/{unit}.conf", "dnsmasq.conf", ExtraUnit.Dnsmasq),
            _ when agent.IsRedHat => ($"/etc/unbound/conf.d/{unit}.conf", "unbound.conf", ExtraUnit.Unbound),
            _ => ($"/etc/unbound/unbound.conf.d/{unit}.conf", "unbound.conf", ExtraUnit.Unbound),
        };
        var isUnit = resolver == DnsResolver.SystemdResolved;
        var text = templates.Render(template, isUnit ? Systemd.Argument : Escapes.Word, model);
        return [new HostFile(path, text) { ExtraUnit = reader }];
    }

    /// <summary>Settings that affect all zones, so that the team must decide (tried with unbound 1.26).</summary>
    private static string DescribeTuning(DnsResolver resolver) =>
        resolver switch
        {
            DnsResolver.Unbound => " Since Debian 13, it cuts long answers, and gives up early on a paused agent. To "
                + "prevent that for all zones, set `max-udp-size: 4096` and `infra-cache-min-rtt: 400` yourself.",
            DnsResolver.Dnsmasq => " If a caller such as HAProxy needs long answers over UDP, set "
                + "`edns-packet-max=4096` yourself. That affects all zones.",
            _ => "",
        };
}

/// <param name="Unit">The agent's service.</param>
/// <param name="Address">Where the agent answers DNS queries.</param>
/// <param name="Link">The name of the network interface for systemd-resolved.</param>
internal sealed record DnsForwardModel(string Unit, List<string> Domains, string Address, int Port, string Link)
    : ITemplateModel
{
    public string AddressWithPort => Consul.Address.WithPort(Address, Port);
}
