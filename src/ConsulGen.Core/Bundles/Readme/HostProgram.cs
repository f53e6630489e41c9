using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Something that the bundle runs on hosts, or that changes their whole machine.</summary>
/// <param name="Name">A unit, a program or a file.</param>
/// <param name="Hosts">Such as <c>server[1:3], group web</c>.</param>
/// <param name="Purpose">Sentences in Markdown.</param>
internal sealed record HostProgram(string Name, string Hosts, string Purpose) : ITemplateModel
{
    private const string Haproxy = "An own instance of HAProxy. It forwards connections to the agents.";

    private const string HaproxyHash =
        "Give all load balancers the same version: 3.0.11 of Debian 13 sends most callers to another agent than 2.6 "
        + "and 3.2 do, and their heartbeats then fail.";

    private const string NginxStreams =
        "Forwards connections to the agents, beside its other sites. A deployment only reloads it. A drop-in makes "
        + "systemd restart it after a failure.";

    private const string KeepalivedSysctl =
        " Its file in `/etc/sysctl.d` lets programs **on the whole machine** listen on addresses that the machine "
        + "doesn't have.";

    private const string NginxKeepalive =
        "Shortens TCP keepalive from 2 hours to 30 seconds **for the whole machine**, so that nginx notices a server "
        + "that has lost its power. nginx can't set that time for its own connections.";

    /// <summary>Returns the programs of the managed hosts.</summary>
    public static IEnumerable<HostProgram> List(Topology topology) =>
        from host in topology.Managed.Hosts
        from program in ListFor(host, topology.Managed)
        group host by program into hosts
        select new HostProgram(hosts.Key.Name, HostSelection.Describe(hosts, topology), hosts.Key.Purpose);

    private static IEnumerable<(string Name, string Purpose)> ListFor(Host host, Topology topology)
    {
        foreach (var program in host is Agent agent ? ListFor(agent) : ListFor((LoadBalancer)host))
            yield return program;
        if (host.Site is { } site)
            yield return ("nginx", DescribeSite(host, site));
        if (host.IsRedHat && (host is LoadBalancer || host.Site is not null))
            yield return (
                "SELinux",
                "If it is on, its policy lets the proxy connect anywhere, **on the whole machine**."
            );
        if (host.Firewall is not null)
            yield return (ExtraUnit.ForFirewall(host).Name, "Loads the firewall rules for Consul's ports.");
        if (host.Firewall?.Tool == FirewallTool.Nftables && host.Keeps(OptionalFiles.NftablesWatch))
            yield return (ExtraUnit.ForFirewallWatcher(host).Name, "Restores the firewall rules after a flush.");
        foreach (var file in topology.GetCustomFiles(host))
            yield return (file.File.Path, "A file from `files` in the inventory.");
    }

    private static IEnumerable<(string Name, string Purpose)> ListFor(Agent agent)
    {
        var unit = agent.Install.Unit;
        var user = agent.Install.User;
        yield return (unit, $"The Consul agent. It runs as the user `{user}`, which is created if it is missing.");
        if (RaftReplay.CanUseSocket(agent))
            yield return (
                unit + RaftReplay.UnitSuffix,
                "A Unix socket that works around a bug of Consul, with which a starting server can lose configuration "
                    + $"entries. Only `{user}` and root can use it."
            );
        if (agent.Pool is not null)
            yield return ($"{unit}-boot", "Runs as root at boot. It fetches the secrets, and starts the agent.");
        if (agent.HasRejoinUnit)
            yield return ($"{unit}-rejoin", "Runs as root. It restarts the agent when that has lost all servers.");
        if (agent.ActiveBackup is not null)
            yield return ($"{unit}-backup", "Saves snapshots on a schedule, while its server is the leader.");
        if (HostRequirements.RunsEnvoy(agent))
            yield return ($"{unit}-envoy-*", "An Envoy for each sidecar and gateway.");
        if (agent.Resolver is { } resolver)
            yield return (
                resolver == DnsResolver.SystemdResolved ? $"{unit}-dns" : resolver.ToWord(),
                $"Makes {resolver.ToWord()} send the queries for Consul's domain to the agent, "
                    + "**for the whole machine**."
                    + DescribeTuning(resolver)
            );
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

    private static IEnumerable<(string Name, string Purpose)> ListFor(LoadBalancer balancer)
    {
        if (balancer.Kind == BalancerSoftware.Nginx)
        {
            if (!balancer.Listeners.IsEmpty)
                yield return (balancer.Kind.Unit, NginxStreams);
            if (balancer.Keeps(OptionalFiles.NginxSysctl))
                yield return (NginxEmitter.SysctlFile, NginxKeepalive);
        }
        else
        {
            var pinsCallers = balancer.Listeners.Any(balancer.PinsCallers);
            yield return (balancer.Kind.Unit, pinsCallers ? $"{Haproxy} {HaproxyHash}" : Haproxy);
        }

        if (balancer.Vip is not null)
            yield return (
                ExtraUnit.Keepalived.Name,
                "An own instance of keepalived. It moves the shared address to a load balancer that works."
                    + (balancer.Keeps(OptionalFiles.KeepalivedSysctl) ? KeepalivedSysctl : "")
            );
    }

    private static string DescribeSite(Host host, Site site)
    {
        var text = $"Serves Consul at {Markdown.Code(site.ListUrls(host).First())}, beside its other sites.";
        var installed = host.CustomFiles.Select(file => file.Path);
        var paths = site.TeamFiles.Select(file => file.Path).Except(installed).ToList();
        return paths.Count == 0 ? text : $"{text} You provide {string.Join(", ", paths.Select(Markdown.Code))}.";
    }
}
