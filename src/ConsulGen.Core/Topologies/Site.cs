using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The inventory's <c>site</c>: an HTTP server of the host's nginx, which publishes Consul's web UI and API beside the
/// team's other sites. Invalid values are left out, and reported.
/// </summary>
/// <param name="Source">The block with expanded placeholders, for positions.</param>
/// <param name="Span">The position of the key <c>site</c>.</param>
public sealed record Site(MapValue Source, SourceSpan Span)
{
    public const string Key = "site";
    public const int HttpPort = 80;
    public const int HttpsPort = 443;

    /// <summary>DNS names or IP addresses in lower case. Empty for a default server without a name.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>From 1 to 65535.</summary>
    public int Port { get; init; }

    /// <summary>Whether it also answers for the names that no site on its port has.</summary>
    public bool IsDefaultServer { get; init; }

    /// <summary>The path of the team's certificate. Null without TLS.</summary>
    public string? Certificate { get; init; }

    public string? CertificateKey { get; init; }

    /// <summary>The versions of TLS, as nginx names them.</summary>
    public ImmutableArray<string> Protocols { get; init; } = ["TLSv1.2", "TLSv1.3"];

    /// <summary>The path of the team's htpasswd file. Null without a password.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>The addresses and networks of its callers. Empty if anyone may call.</summary>
    public ImmutableArray<string> Allowed { get; init; } = [];

    /// <summary>Prefixes of the paths that it rejects.</summary>
    public ImmutableArray<string> DeniedPaths { get; init; } = [];

    /// <summary>Paths of the team's own files with directives for its <c>server</c> block.</summary>
    public ImmutableArray<string> Includes { get; init; } = [];

    public bool HasTls => Certificate is not null;

    public string Scheme => HasTls ? "https" : "http";

    /// <summary>Whether it redirects from port 80 to HTTPS. That needs a name.</summary>
    public bool Redirects => HasTls && !Names.IsEmpty && Port != HttpPort;

    /// <summary>The TCP ports that it listens on, on all addresses of its machine.</summary>
    public IEnumerable<int> Ports => Redirects ? [Port, HttpPort] : [Port];

    /// <summary>Whether nginx itself rejects some callers, by their password or their address.</summary>
    public bool RestrictsCallers => PasswordFile is not null || RestrictsAddresses;

    /// <summary>Whether its <c>allow</c> leaves out some addresses.</summary>
    public bool RestrictsAddresses =>
        !Allowed.IsEmpty && !Allowed.Any(network => network.EndsWith("/0", StringComparison.Ordinal));

    /// <summary>Whether <c>allow</c> has only loopback addresses, as behind a proxy on the same host.</summary>
    public bool IsOnlyForItsHost => !Allowed.IsEmpty && Allowed.All(from => Address.IsLoopback(from.Split('/')[0]));

    /// <summary>The team's files that nginx reads for it, each with its key.</summary>
    public IEnumerable<(string Key, string Path)> TeamFiles =>
        from entry in Source.Entries
        where entry.Key is "auth_basic_user_file" or "include" or "ssl_certificate" or "ssl_certificate_key"
        from path in entry.Value.Texts()
        select (entry.Key, path);

    /// <summary>Whether it rejects requests for this path, and for all that start with it.</summary>
    public bool Denies(string path) => DeniedPaths.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// A URL for each name, such as <c>https://consul.example.org</c>, or one with the host's address if it has no
    /// name. A URL has the port unless that is the default of its scheme.
    /// </summary>
    public IEnumerable<string> ListUrls(Host host)
    {
        var hasDefaultPort = Port == (HasTls ? HttpsPort : HttpPort);
        foreach (var name in Names.DefaultIfEmpty((host as LoadBalancer)?.PublicAddress ?? host.Address))
        {
            var url = $"{Scheme}://{Address.WithPort(name, Port)}";
            yield return hasDefaultPort ? url[..url.LastIndexOf(':')] : url;
        }
    }

    /// <summary>The position of one of its keys, or its own if that key isn't set.</summary>
    public SourceSpan SpanOf(string key) => Source[key]?.Span ?? Span;
}

/// <summary>The agents to which a <see cref="Site"/> forwards its requests.</summary>
/// <param name="Scheme"><c>http</c> or <c>https</c>, which is also Consul's name of their port.</param>
/// <param name="Agents">At least one. They have the same role and datacenter.</param>
/// <param name="Endpoints">For each agent, its address with the port, or <c>unix:PATH</c>.</param>
public sealed record SiteUpstream(string Scheme, ImmutableArray<Agent> Agents, ImmutableArray<string> Endpoints)
{
    public bool HasTls => Scheme == "https";

    /// <summary>Whether ConsulGen's CA signs the certificates of the agents, so that nginx gets a copy of it.</summary>
    public bool UsesClusterCa =>
        HasTls && Agents.All(agent => !agent.HasExternalCertificates && !TlsFiles.UsedBy(agent).Cas.IsEmpty);

    /// <summary>
    /// The upstream of a host's site. An agent's site uses that agent. A load balancer's site uses the agents of its
    /// <c>https</c> route, or else of its <c>http</c> route, and prefers servers to clients.
    /// </summary>
    /// <returns>Null without a site, and if no agent has an API for it.</returns>
    public static SiteUpstream? Find(Host host) =>
        host switch
        {
            { Site: null } => null,
            Agent agent => FromAgent(agent),
            _ => FromListeners(((LoadBalancer)host).Routes),
        };

    /// <summary>The file from which nginx reads the agents' CA. The load balancers of a machine share one.</summary>
    public static string GetCaPath(Host host) => $"/etc/nginx/{host.Unit}-ca.pem";

    /// <summary>
    /// Chooses the <see cref="LoadBalancer.SiteRoute"/>: the servers, unless only clients have <c>ui</c>. It prefers
    /// HTTPS.
    /// </summary>
    internal static Listener? ChooseRoute(LoadBalancer balancer, ImmutableArray<Agent> agents)
    {
        if (balancer.Site is not { } site || balancer.Listeners.Any(l => l.Name.Name is "http" or "https"))
            return null;
        var withUi = agents.Where(agent => agent.Security.Ui is not null).ToList();
        var chosen = withUi.Count > 0 && !withUi.Exists(a => a.IsServer) ? withUi : agents.Where(a => a.IsServer);
        if (chosen.FirstOrDefault() is not { } first)
            return null;
        var port = PortName.Find(WebUi.PortOf(first))!;
        var backends = chosen.Where(agent => agent.Ports[port.Name].IsOpen && agent.Address.Length > 0);
        return new Listener(port, site.Port, first.Role, [.. backends], site.Span) { Binds = [] };
    }

    private static SiteUpstream? FromAgent(Agent agent)
    {
        if (HttpApi.FromAgent(agent) is not { } api)
            return null;
        var endpoint = api.Socket is { } path ? $"unix:{path}" : api.Address.Split("://")[1];
        return new SiteUpstream(api.HasTls ? "https" : "http", [agent], [endpoint]);
    }

    private static SiteUpstream? FromListeners(ImmutableArray<Listener> listeners)
    {
        var usable = listeners.Where(listener => listener.Name.Name is "http" or "https" && !listener.Backends.IsEmpty);
        if (usable.MinBy(listener => listener.Name.Name == "https" ? 0 : 1) is not { } chosen)
            return null;
        var endpoints = chosen.Backends.Select(agent => Listening.EndpointFromOutside(agent, chosen.Name.Name));
        return new SiteUpstream(chosen.Name.Name, chosen.Backends, [.. endpoints]);
    }
}
