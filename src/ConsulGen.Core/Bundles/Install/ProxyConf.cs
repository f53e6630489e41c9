using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The lines of <c>install.conf</c> for a load balancer or a site. With them, <c>install.sh</c> checks that it takes
/// nothing from the machine's other programs, and that the proxy works afterwards.
/// </summary>
internal static class ProxyConf
{
    /// <param name="files">All files that the host installs.</param>
    public static IEnumerable<(string Name, string? Value)> List(Agent agent, List<HostFile> files) =>
        agent.Site is null ? [] : List(agent, [agent], [], files);

    /// <remarks>The load balancers of a machine share their files, so each one's install.conf describes all.</remarks>
    /// <inheritdoc cref="List(Agent, List{HostFile})"/>
    public static IEnumerable<(string Name, string? Value)> List(
        LoadBalancer balancer,
        Topology topology,
        List<HostFile> files
    )
    {
        var balancers = topology.Managed.MachineOf(balancer).LoadBalancers.ToList();
        return List(balancer, balancers, balancers.SelectMany(one => ListForBalancer(one, topology)), files);
    }

    /// <summary>Whether the file works only if nginx.conf includes it, directly or through another of ours.</summary>
    public static bool IsIncludedByNginx(HostFile file, Host host) =>
        file.Kind == FileKind.Site
        || (file.Kind == FileKind.Proxy && file.Path is NginxEmitter.StreamFile)
        || (file.Kind == FileKind.Proxy && file.Path == NginxEmitter.IncludeFile(host));

    private static IEnumerable<(string Name, string? Value)> List(
        Host host,
        IEnumerable<Host> hosts,
        IEnumerable<(string Name, string? Value)> ofBalancers,
        List<HostFile> files
    )
    {
        List<(string Name, string? Value)> lines =
        [
            .. ofBalancers,
            .. hosts.SelectMany(other => ListForSite(other, files)),
            .. files.Where(file => IsIncludedByNginx(file, host)).Select(file => ("nginx_file", file.Path)),
        ];
        return lines.Distinct().OrderBy(line => line.Name, StringComparer.Ordinal);
    }

    private static IEnumerable<(string Name, string? Value)> ListForBalancer(LoadBalancer balancer, Topology topology)
    {
        yield return ("selinux_boolean", balancer.Kind.SelinuxBoolean);
        if (balancer.Vip is { Text: var vip })
        {
            // The boolean is that of fedora-selinux/selinux-policy.
            yield return ("selinux_boolean", "keepalived_connect_any");
            yield return ("vip", $"{KeepalivedEmitter.RouterId(vip, topology)} {vip}");
        }

        foreach (var listener in balancer.Listeners)
            foreach (var protocol in balancer.AnswersUdp(listener) ? (string[])["tcp", "udp"] : ["tcp"])
            {
                yield return ("selinux_port", balancer.Kind.NeedsSelinuxPorts ? Bind(protocol, listener.Port) : null);
                foreach (var address in listener.Binds)
                    yield return ("binds", $"{protocol} {address} {listener.Port}");
            }
    }

    private static IEnumerable<(string Name, string? Value)> ListForSite(Host host, List<HostFile> files)
    {
        if (host.Site is not { } site || SiteUpstream.Find(host) is not { } upstream)
            yield break;
        yield return ("site", $"{site.Scheme} {site.Port} {site.Names.FirstOrDefault("localhost")}");
        yield return ("program", site.HasTls ? "openssl openssl" : null);
        yield return ("selinux_boolean", BalancerSoftware.Nginx.SelinuxBoolean);
        foreach (var port in site.Ports)
        {
            yield return ("binds", $"tcp {(Address.IsIPv6(host.Address) ? "::" : "0.0.0.0")} {port}");
            yield return ("selinux_port", Bind("tcp", port));
        }

        if (upstream.Endpoints[0].StartsWith("unix:", StringComparison.Ordinal))
            yield return ("selinux_denies", "for nginx to use the agent's socket. Set `addresses.http` to 127.0.0.1.");

        foreach (var (key, path) in site.TeamFiles.Where(own => !files.Exists(file => file.Path == own.Path)))
            yield return ("team_path", $"site.{key} {path}");
        var ca = SiteUpstream.GetCaPath(host);
        if (!upstream.HasTls || files.Exists(file => file.Path == ca))
            yield break;
        var effect = host is LoadBalancer ? "reload" : ExtraUnit.Nginx.Name;
        yield return ("secret_file", $"0644 root root {effect} {ca}");
    }

    /// <summary>Each policy lets nginx listen on the standard ports of HTTP, so they need no line.</summary>
    private static string? Bind(string protocol, long port) =>
        (protocol, port) is ("tcp", 80 or 443) ? null : $"httpd_t name_bind {protocol} {port} http_port_t";
}
