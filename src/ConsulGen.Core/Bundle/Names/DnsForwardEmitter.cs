namespace ConsulGen.Core;

/// <summary>
/// Makes the host's resolver send queries for Consul's domains to the agent, and no others. So the agent may use this
/// resolver as a recursor without a loop.
/// </summary>
internal sealed class DnsForwardEmitter : IAgentEmitter
{
    /// <summary>
    /// Names of network interfaces have at most 15 characters, and the other end's name has one more.
    /// </summary>
    private const int LongestLink = 14;

    public IEnumerable<HostFile> Emit(Agent agent)
    {
        if (agent.DnsForward is not { Text: var resolver } || DnsService.FromAgent(agent) is not { } dns)
            return [];
        // Invalid names could end the line. A rule reports them.
        var domains = DnsService.DomainsOf(agent).Where(Address.IsName).ToList();
        if (domains.Count == 0)
            return [];
        if (resolver == HostTools.Resolved)
        {
            var path = $"{agent.Install.UnitDir}/{HostTools.ResolvedService(agent)}.service";
            return [File(path, ResolvedUnit(agent, dns, domains))];
        }

        var (directory, lines) =
            resolver == "dnsmasq"
                ? ("/etc/dnsmasq.d", Dnsmasq(dns, domains))
                : ("/etc/unbound/unbound.conf.d", Unbound(dns, domains));
        var text = string.Join('\n', lines.Prepend($"# {GeneratedComment.Text}")) + "\n";
        return [File($"{directory}/{agent.Install.Unit}.conf", text)];
    }

    private static HostFile File(string path, string text) => new(path, new Content(text), "0644", "root", "root");

    /// <summary>
    /// A network interface to which the agent's DNS server belongs. A server in <c>resolved.conf</c> gets the queries
    /// for all other names too, whatever <c>Domains=</c> says (systemd 252, <c>dns_scope_is_default_route</c>).
    /// systemd-resolved uses an interface only if it is up and has an address of global scope. A veth pair is
    /// available wherever containers run. Nothing is ever sent through it.
    /// </summary>
    private static string ResolvedUnit(Agent agent, DnsService dns, List<string> domains)
    {
        const string Ip = "/sbin/ip";
        const string Resolvectl = "/usr/bin/resolvectl";
        var service = HostTools.ResolvedService(agent);
        var link =
            service.Length <= LongestLink
                ? service
                : $"dns-{Content.HashOf(System.Text.Encoding.UTF8.GetBytes(service))[..8]}";
        var peer = link + "0";
        var file = new UnitFile();
        file.Section("Unit")
            .Set("Description", Systemd.Line($"Lets systemd-resolved ask {agent.Install.Unit} for Consul's names"))
            .Set("After", "systemd-resolved.service")
            .Set("PartOf", "systemd-resolved.service");
        var commands = file.Section("Service")
            .Set("Type", "oneshot")
            .Set("RemainAfterExit", "yes")
            .Set("ExecStartPre", $"-{Ip} link delete {link}");
        foreach (
            var command in (ReadOnlySpan<string>)
                [
                    $"{Ip} link add {link} type veth peer name {peer}",
                    $"{Ip} address add 127.0.0.86/32 dev {link} scope global",
                    $"{Ip} link set {peer} up",
                    $"{Ip} link set {link} up",
                    $"{Resolvectl} dns {link} {Address.WithPort(dns.Address, dns.Port)}",
                    $"{Resolvectl} domain {link} {string.Join(' ', domains.Select(d => "~" + d))}",
                    $"{Resolvectl} default-route {link} no",
                    // Consul has no DNSSEC and no encryption.
                    $"{Resolvectl} dnssec {link} no",
                    $"{Resolvectl} dnsovertls {link} no",
                    $"{Resolvectl} llmnr {link} no",
                ]
        )
            commands.Add("ExecStart", command);
        commands
            .Set("ExecStop", $"{Ip} link delete {link}")
            // systemd-resolved may not know the new interface yet.
            .Set("Restart", "on-failure")
            .Set("RestartSec", "1s")
            .Set("CapabilityBoundingSet", "CAP_NET_ADMIN")
            .Set("NoNewPrivileges", "yes")
            .Set("ProtectSystem", "strict")
            .Set("ProtectHome", "yes")
            .Set("PrivateTmp", "yes")
            .WithoutKernel()
            .WithoutPrivileges()
            .Set("RestrictAddressFamilies", "AF_NETLINK AF_UNIX AF_INET AF_INET6")
            .Set("MemoryDenyWriteExecute", "yes")
            .Set("SystemCallArchitectures", "native")
            .Set("SystemCallFilter", "@system-service");
        // PartOf stops this unit with systemd-resolved, but doesn't start it again.
        file.Section("Install").Add("WantedBy", "multi-user.target").Add("WantedBy", "systemd-resolved.service");
        return file.Write(GeneratedComment.Text);
    }

    private static IEnumerable<string> Dnsmasq(DnsService dns, List<string> domains) =>
        [
            // Otherwise, dnsmasq uses port 53 of all addresses, and doesn't start if systemd-resolved has 127.0.0.53.
            // bind-dynamic doesn't work: dnsmasq 2.90 refuses both together, and libvirt and LXC set this one.
            "bind-interfaces",
            .. domains.SelectMany(domain =>
                (string[])
                    [
                        string.Create(CultureInfo.InvariantCulture, $"server=/{domain}/{dns.Address}#{dns.Port}"),
                        // Some configurations reject private addresses from other servers.
                        $"rebind-domain-ok=/{domain}/",
                    ]
            ),
        ];

    private static IEnumerable<string> Unbound(DnsService dns, List<string> domains) =>
        [
            "server:",
            "    do-not-query-localhost: no",
            // unbound stops asking a server that doesn't answer, by default for 15 minutes. The agent is back sooner.
            "    infra-host-ttl: 15",
            // Consul has no DNSSEC, and returns private addresses.
            .. domains.SelectMany(domain =>
                (string[])[$"    domain-insecure: \"{domain}\"", $"    private-domain: \"{domain}\""]
            ),
            // Users report NXDOMAIN with a stub zone (github.com/hashicorp/consul issue 6579).
            .. domains.SelectMany(domain =>
                (string[])
                    [
                        "forward-zone:",
                        $"    name: \"{domain}\"",
                        string.Create(CultureInfo.InvariantCulture, $"    forward-addr: {dns.Address}@{dns.Port}"),
                    ]
            ),
        ];
}
