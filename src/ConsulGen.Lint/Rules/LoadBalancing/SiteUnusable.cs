using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SiteUnusable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var host in topology.Managed.Hosts)
        {
            if (host.Site is not { } site)
                continue;
            if (FindObstacle(host, site) is var (problem, help))
                report(site.Span, problem, help, condition: "setting");
            CheckOtherSites(host, site, topology, report);
            CheckFirewalls(host, site, topology, report);
        }
    }

    private static (string Problem, string Help)? FindObstacle(Host host, Site site)
    {
        if (host is LoadBalancer balancer && balancer.Kind != BalancerSoftware.Nginx)
            return (
                $"`site` requires nginx, but {host.Name} runs {balancer.Software}.",
                "Set `software: nginx`. Or move `site` to the servers, and install nginx there."
            );
        if (SiteUpstream.Find(host) is not { } upstream)
            return host is LoadBalancer
                ? (
                    $"The site has no agent to forward to, because no server in {host.Datacenter} has an HTTP API.",
                    "Set `ui: true` on the servers, or on the clients that serve the site."
                )
                : ($"The site can't work, because {host.Name} has no HTTP API.", "Set `agent.ports.http: 8500`.");
        var agent = upstream.Agents[0];
        if (upstream.HasTls && upstream.Agents.Any(other => other.Tls.GetsCertificate))
            return (
                $"nginx can't verify the certificate of {agent.Name}, because the service mesh CA signs it.",
                host is LoadBalancer ? "Forward to the servers instead." : "Set `agent.ports.http: 8500`."
            );
        var clientChecks = upstream.Agents.Select(other => other.Tls.VerifyIncoming(TlsSettings.Https));
        if (upstream.HasTls && site.Includes.IsEmpty && clientChecks.FirstOrDefault(c => c is not null) is { } check)
            return (
                $"Each request to the site fails, because `{check.Key}` makes the agents require a client "
                    + $"certificate, and nginx has none.",
                "Require certificates only for RPC. Or set `proxy_ssl_certificate` and `proxy_ssl_certificate_key` in "
                    + "a file of yours, and name it in `site.include`."
            );
        if (host is Agent && HttpApi.FromAgent(agent)!.Socket is not null && !SharesSockets(agent))
            return (
                $"nginx may not use the Unix socket of {host.Name}, which only the agent's user can open.",
                "Set `agent.unix_sockets` to `{ group: \"33\", mode: \"0660\" }`, with the ID of nginx's group."
            );
        return null;
    }

    /// <summary>A caller needs the write bit, which is in the octal digits 2, 3, 6 and 7.</summary>
    private static bool SharesSockets(Agent agent)
    {
        var sockets = agent.Config.Map("unix_sockets");
        return sockets.Text("mode") is [.., var group, var others] && (MayWrite(others) || MayWrite(group));

        static bool MayWrite(char digit) => digit is '2' or '3' or '6' or '7';
    }

    /// <summary>The hosts of a machine share one nginx.</summary>
    private static void CheckOtherSites(Host host, Site site, Topology topology, Report report)
    {
        var hosts = topology.Managed.MachineOf(host).Hosts;
        foreach (var earlier in hosts.TakeWhile(other => !ReferenceEquals(other, host)))
        {
            if (earlier.Site is not { } other)
                continue;
            foreach (var port in site.Ports.Intersect(other.Ports))
                if (FindConflict(site, other, port) is { } conflict)
                    report(
                        site.Span,
                        $"{host.DescribeWith(earlier)} are on one machine, and their sites {conflict} on port {port}.",
                        "Give each site its own `server_name`, or its own port with `listen`.",
                        condition: "shared-port"
                    );
        }
    }

    private static string? FindConflict(Site site, Site other, int port)
    {
        if (UsesTls(site) != UsesTls(other))
            return "use both TLS and plain HTTP";
        if (site.Names.Intersect(other.Names).FirstOrDefault() is { } name)
            return $"have the same name {name}";
        return site.IsDefaultServer && other.IsDefaultServer && site.Port == other.Port ? "are both the default" : null;

        bool UsesTls(Site one) => one.HasTls && one.Port == port;
    }

    /// <summary>
    /// A firewall sees only the number of a port. The rule port-collision reports the ports that Consul really opens.
    /// </summary>
    private static void CheckFirewalls(Host host, Site site, Topology topology, Report report)
    {
        foreach (var owner in topology.Managed.MachineOf(host).Hosts.Where(other => other.Firewall is not null))
        {
            var bound = PortBinding.Find(owner).Select(binding => binding.Port);
            var filtered = Connections.ForTopology(topology).OpenPortsOf(owner).ToList();
            foreach (var port in site.Ports.Except(bound))
                if (filtered.Find(open => open.Port <= port && port <= open.LastPort) is { } open)
                    report(
                        site.SpanOf("listen"),
                        $"The firewall of {owner.Name} would block port {port} for all sites, because that is also "
                            + $"Consul's port for `{open.Name}`.",
                        "Set `listen` to another port, or move Consul's port.",
                        condition: "firewall"
                    );
        }
    }
}
