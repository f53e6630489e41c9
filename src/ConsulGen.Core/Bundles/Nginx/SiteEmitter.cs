using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the nginx configuration of a host's <see cref="Site"/>. Tried with nginx 1.22.</summary>
internal sealed class SiteEmitter : IHostEmitter
{
    public FileKind Kind => FileKind.Site;

    public ImmutableArray<string> Keys { get; } = [Site.Key];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host.Site is { } site)
            yield return new("nginx", DescribeSite(host, site));
        if (host.IsRedHat && (host is LoadBalancer || host.Site is not null))
            yield return new(
                "SELinux",
                "If it is on, its policy lets the proxy connect anywhere, **on the whole machine**."
            );
    }

    private static string DescribeSite(Host host, Site site)
    {
        var text = $"Serves Consul at {Markdown.Code(site.ListUrls(host).First())}, beside its other sites.";
        var installed = host.CustomFiles.Select(file => file.Path);
        var paths = site.TeamFiles.Select(file => file.Path).Except(installed).ToList();
        return paths.Count == 0 ? text : $"{text} You provide {string.Join(", ", paths.Select(Markdown.Code))}.";
    }

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host.Site is not { } site || SiteUpstream.Find(host) is not { } upstream)
            return [];
        var name = host.Unit;
        if (host is LoadBalancer && topology.Managed.MachineOf(host).LoadBalancers.Count() > 1)
            name += $"-{host.Datacenter}.{host.Name}";
        // Clients forward blocking queries to the servers, so the servers' time limits count too.
        var servers = topology.Datacenters.First(datacenter => datacenter.Name == host.Datacenter).Servers;
        var longestQuery = servers.Concat(upstream.Agents).Max(agent => agent.LongestQueryTime);
        var model = new SiteModel(host, site, upstream)
        {
            Upstream = name + "_site",
            TimeoutMinutes = Listener.ComputeTimeoutMinutes(longestQuery),
        };
        // The first server on a port is its default, so ours must come last. Debian includes sites-enabled last.
        var directory = host.IsRedHat ? "/etc/nginx/conf.d" : "/etc/nginx/sites-enabled";
        var text = topology.TemplatesFor(host).Render("nginx-site.conf", Escapes.Word, model);
        return [MarkAsReadByNginx(new HostFile($"{directory}/zz-{name}.conf", text), host)];
    }

    /// <summary>Makes nginx reload when the file changes. It is the main service only on a load balancer.</summary>
    public static HostFile MarkAsReadByNginx(HostFile file, Host host) =>
        host is LoadBalancer ? file with { Effect = FileEffect.Reload } : file with { ExtraUnit = ExtraUnit.Nginx };
}

internal sealed class SiteModel(Host host, Site site, SiteUpstream upstream) : ITemplateModel
{
    /// <summary>The name of the upstream, which is unique on the machine.</summary>
    public required string Upstream { get; init; }

    /// <summary>How long an agent can take to answer. It is longer than a blocking query.</summary>
    public required int TimeoutMinutes { get; init; }

    /// <summary><c>http</c> or <c>https</c>.</summary>
    public string UpstreamScheme => upstream.Scheme;

    /// <summary>Each agent's address with its port, or its Unix socket.</summary>
    public IEnumerable<string> Backends => upstream.Endpoints;

    public bool IsLoadBalancer => host is LoadBalancer;

    /// <inheritdoc cref="ListenerModel.ZoneKilobytes"/>
    public int ZoneKilobytes => ListenerModel.ComputeZoneKilobytes(upstream.Endpoints.Length);

    /// <summary>The name that the certificates of all backends have, such as <c>server.dc1.consul</c>.</summary>
    public string AgentName => CertificateNames.GetRoleName(upstream.Agents[0]);

    public string CaFile => SiteUpstream.GetCaPath(host);

    public bool IsIpv6 => Address.IsIPv6(host.Address);

    public IEnumerable<string> Names => site.Names;

    public int Port => site.Port;

    public bool IsDefaultServer => site.IsDefaultServer;

    public bool Redirects => site.Redirects;

    public string? Certificate => site.Certificate;

    public string? CertificateKey => site.CertificateKey;

    public IEnumerable<string> Protocols => site.Protocols;

    public string? PasswordFile => site.PasswordFile;

    public bool RestrictsCallers => site.RestrictsCallers;

    public IEnumerable<string> Allowed => site.Allowed;

    public IEnumerable<string> DeniedPaths => site.DeniedPaths;

    public IEnumerable<string> Includes => site.Includes;
}
