namespace ConsulGen.Core.Topologies;

/// <summary>
/// A host that Prometheus asks for a datacenter's services. It asks the agent on its own host, or else load balancers
/// that offer the HTTP API. If there are none, it asks all reachable servers, and ignores duplicate targets.
/// </summary>
/// <param name="Scheme"><c>http</c> or <c>https</c>, which is also the name of the port.</param>
/// <param name="LocalAddress">Null unless Prometheus runs on the host, or the host is a pool.</param>
internal sealed record ServiceDiscovery(Host Host, string Scheme, int Port, string? LocalAddress = null)
{
    private static readonly Derived<List<WanPool>> CertainPools =
        new(topology => [.. WanPool.Find(topology).Where(pool => pool.IsCertain)]);

    public string Address =>
        Host switch
        {
            _ when LocalAddress is not null => LocalAddress,
            LoadBalancer balancer => balancer.PublicAddress,
            Agent agent => Listening.AddressFromOutside(agent, Scheme) ?? agent.Address,
        };

    /// <summary>The name to verify over HTTPS. Null for <see cref="Address"/>.</summary>
    public string? ServerName
    {
        get
        {
            // The API of a pool can be behind a load balancer with a certificate of its own.
            IEnumerable<Agent> answering = Host switch
            {
                LoadBalancer lb => lb.Listeners.Where(l => l.Name.Name == Scheme).SelectMany(l => l.Backends),
                Agent agent => agent.Pool is null ? [agent] : [],
            };
            return answering.Select(CertificateNames.FindExternalName).Distinct().ToList() is [var only] ? only : null;
        }
    }

    /// <summary>Whether Prometheus can't reach the host, because it listens only on a loopback address.</summary>
    public bool IsUnreachable => Host is Agent agent && Listening.IsLocalOnly(agent, Scheme);

    /// <summary>
    /// The datacenter whose hosts Prometheus asks for the services of this one. An agent forwards the request to each
    /// federated datacenter, so no server must open its API for that.
    /// </summary>
    public static Datacenter FindAsked(Datacenter datacenter, Topology topology)
    {
        var pools = CertainPools.For(topology);
        if (pools.Find(pool => pool.Members.Any(d => d.Name == datacenter.Name)) is not { } federation)
            return datacenter;
        var candidates = federation.Members.Prepend(datacenter).ToList();
        return candidates.Find(d => topology.Monitoring?.FindLocalAgents(d) is [_, ..])
            ?? candidates.Find(d => FindEndpoints(d, topology.Monitoring).Any(endpoint => !endpoint.IsUnreachable))
            ?? candidates[1];
    }

    /// <summary>Whether Prometheus asks hosts of this datacenter, for its own services or for others.</summary>
    public static bool IsAsked(Datacenter datacenter, Topology topology) =>
        FindAsked(datacenter, topology).Name == datacenter.Name;

    /// <param name="datacenter">A result of <see cref="FindAsked"/>.</param>
    public static ImmutableArray<ServiceDiscovery> FindEndpoints(Datacenter datacenter, Monitoring? monitoring)
    {
        if (datacenter.ServerPool is { Pool.Api: { } api } pool)
            return [new(pool, api.Scheme, api.Port, api.DnsSafeHost)];
        if (monitoring?.FindLocalAgents(datacenter) is [var first, ..] agents && MetricsPort.Find(first) is { } port)
        {
            var local = Listening.LocalAddressOf(first, port);
            return [.. agents.Select(agent => new ServiceDiscovery(agent, port, agent.Ports[port].Number, local))];
        }

        foreach (var scheme in new[] { "https", "http" })
        {
            var balanced = new List<ServiceDiscovery>();
            foreach (var balancer in datacenter.LoadBalancers.Where(b => b.Address.Length > 0))
                if (balancer.Listeners.FirstOrDefault(l => l.Name.Name == scheme) is { } listener)
                    balanced.Add(new(balancer, scheme, listener.Port));
            if (balanced.Count > 0)
                return [.. balanced];
        }

        var servers = new List<ServiceDiscovery>();
        foreach (var server in datacenter.Servers.Where(s => s.Address.Length > 0))
            if (MetricsPort.Find(server) is { } scheme)
                servers.Add(new(server, scheme, server.Ports[scheme].Number));
        var reachable = servers.FindAll(server => !server.IsUnreachable);
        return reachable.Count > 0 ? [.. reachable] : [.. servers];
    }
}

/// <summary>The TLS files with which Prometheus connects to agents.</summary>
internal static class ScrapeTls
{
    /// <summary>
    /// The CA file. Null if no agent has a CA of its own, so that the CAs of Prometheus' machine apply.
    /// </summary>
    public static string? Ca(Monitoring monitoring, IEnumerable<Agent> asked)
    {
        if (monitoring.CaFile is { } chosen)
            return chosen;
        var hasCa = Encrypted(asked).Any(a => a.Tls.HasCa(TlsSettings.Https));
        return hasCa ? $"{monitoring.SecretsDirectory}/consul-ca.pem" : null;
    }

    /// <summary>The client certificate. Null if no agent requires one. Each separate cluster issues its own.</summary>
    public static (string Certificate, string Key)? Client(Monitoring monitoring, IEnumerable<Agent> asked)
    {
        if (monitoring.Client is { } chosen)
            return chosen;
        if (Encrypted(asked).FirstOrDefault(a => a.Tls.VerifyIncoming(TlsSettings.Https) is not null) is not { } agent)
            return null;
        var suffix = monitoring.HasSeparateClusters ? "-" + agent.Acl.Primary : "";
        var stem = $"{monitoring.SecretsDirectory}/consul-client{suffix}";
        return (stem + ".pem", stem + "-key.pem");
    }

    /// <summary>
    /// Whether Prometheus connects to agents with certificates from <c>auto_encrypt</c>. It also needs the roots of the
    /// mesh's CA then.
    /// </summary>
    public static bool NeedsRoots(Topology topology)
    {
        ConnectionPurpose[] purposes = [ConnectionPurpose.Scrape, ConnectionPurpose.Discovery];
        var asked = purposes.SelectMany(purpose => Connections.Find(topology, purpose), (_, c) => c.Agent);
        return Encrypted(asked).Any(a => a.Tls.GetsCertificate && !a.Tls.HasCertificate(TlsSettings.Https));
    }

    private static IEnumerable<Agent> Encrypted(IEnumerable<Agent> asked) =>
        asked.Where(a => MetricsPort.Find(a) == "https");
}

/// <summary>
/// The token files with which Prometheus connects to agents. A token is valid only in its <see cref="AclDomain"/>.
/// </summary>
public static class ScrapeToken
{
    /// <summary>The placeholder for the primary datacenter in the path of the token file.</summary>
    public const string Domain = "${datacenter}";

    /// <summary>The path of Prometheus's token for a primary datacenter, or null if there is no token file.</summary>
    /// <param name="primary">The primary datacenter of an <see cref="AclDomain"/>.</param>
    public static string? FileOf(Monitoring monitoring, string primary) =>
        monitoring.TokenFile?.Replace(Domain, primary, StringComparison.Ordinal);

    /// <summary>The token file for an agent. Null if it needs none.</summary>
    public static string? FileFor(Monitoring monitoring, Agent? agent)
    {
        if (!HasOneForEach(monitoring))
            return monitoring.TokenFile;
        if (agent is { Acl.IsOn: true })
            return FileOf(monitoring, agent.Acl.Primary);
        return null;
    }

    /// <summary>
    /// Whether several primary datacenters share a token file, although only one of them can know the token.
    /// </summary>
    public static bool IsUnknownToSome(Monitoring monitoring, ImmutableArray<AclDomain> domains) =>
        monitoring.TokenFile is not null && !HasOneForEach(monitoring) && domains.Length > 1;

    private static bool HasOneForEach(Monitoring monitoring) =>
        monitoring.TokenFile?.Contains(Domain, StringComparison.Ordinal) is true;
}
