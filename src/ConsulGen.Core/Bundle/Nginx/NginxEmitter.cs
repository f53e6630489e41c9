namespace ConsulGen.Core;

/// <summary>
/// Writes the configuration of an nginx that forwards ports of agents (stream). Upstreams are addresses, because nginx
/// resolves names only once, and doesn't start if it can't.
/// </summary>
internal sealed class NginxEmitter : ILoadBalancerEmitter
{
    /// <summary>
    /// Debian includes this directory at the top of nginx.conf, after its own modules. conf.d is within <c>http</c>.
    /// </summary>
    private const string IncludePath = "/etc/nginx/modules-enabled/90-consul-stream.conf";

    private const string StreamPath = "/etc/nginx/stream.d/consul.conf";

    /// <summary>
    /// With these values, TCP notices after 60 s instead of 2 hours that a server is gone. nginx has no setting for it.
    /// </summary>
    private const string Keepalive = """
        # Connections with keepalive end 60 s after the other machine is gone.
        net.ipv4.tcp_keepalive_time = 30
        net.ipv4.tcp_keepalive_intvl = 10
        net.ipv4.tcp_keepalive_probes = 3

        """;

    /// <summary>The key below <c>upstream</c> for parameters of each server.</summary>
    private const string ServerWords = "server";

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers)
    {
        balancers = balancers.RemoveAll(b => b.IsHaproxy);
        if (balancers.IsEmpty)
            yield break;
        yield return new HostFile(
            StreamPath,
            new Content(Stream(balancers).Write(GeneratedComment.Text)),
            "0644",
            "root",
            "root"
        );
        var include = NginxBlock.File().Add(new NginxBlock("stream").Add("include", "/etc/nginx/stream.d/*.conf"));
        yield return new HostFile(
            IncludePath,
            new Content(
                include.Write(
                    GeneratedComment.Text
                        + "\nIncluded at the top of nginx.conf. Needs the stream module (Debian: libnginx-mod-stream), "
                        + "and no other stream block."
                )
            ),
            "0644",
            "root",
            "root"
        );
        yield return new HostFile(
            "/etc/sysctl.d/60-consul-nginx.conf",
            new Content($"# {GeneratedComment.Text}\n{Keepalive}"),
            "0644",
            "root",
            "root"
        );
    }

    private static NginxBlock Stream(ImmutableArray<LoadBalancer> balancers)
    {
        var file = NginxBlock.File();
        foreach (var balancer in balancers)
            AddListeners(file, balancer, balancers);
        return file;
    }

    private static void AddListeners(NginxBlock file, LoadBalancer balancer, ImmutableArray<LoadBalancer> balancers)
    {
        // nginx rejects an empty upstream. The rule listener-without-backend reports it.
        foreach (var listener in balancer.Listeners.Where(l => !l.Backends.IsEmpty))
        {
            var upstream = $"{ProxyNames.Prefix(balancer, balancers)}_{listener.Role.Key}_{listener.Name.Name}";
            var datacenter = balancers.Length == 1 ? "" : " of " + balancer.Datacenter;
            file.Comment(
                $"{listener.Name.Name} of the {listener.Role.Key}{datacenter}"
                    + (IsJoinSeed(listener) ? ": TCP only, which is enough to join" : "")
            );
            file.Add(Upstream(balancer, listener, upstream));
            file.Add(Server(balancer, listener, upstream, udp: false));
            if (listener.Name.Name != "dns")
                continue;
            file.Comment("nginx doesn't retry UDP. If a server doesn't answer, nginx skips it for 30 seconds.");
            file.Add(UdpUpstream(balancer, listener, upstream + "_udp"));
            file.Add(Server(balancer, listener, upstream + "_udp", udp: true));
        }
    }

    private static NginxBlock Upstream(LoadBalancer balancer, Listener listener, string name)
    {
        var upstream = Shared(name, listener.Backends.Length);
        var overrides = NginxOverrides.Find(balancer.Nginx, listener.Name, upstream: true);
        AddServers(upstream, listener, overrides, "max_fails=3 fail_timeout=10s");
        upstream.Override(overrides.Without(ServerWords), isUpstream: true);
        return upstream;
    }

    /// <summary>
    /// The upstream for DNS over UDP. nginx doesn't retry UDP, so queries to a dead server are lost. With least_conn, a
    /// dead server gets one query at a time, and its first failure excludes it. If answers are slow for another reason,
    /// all servers would be excluded. Then backups without a failure limit, the same servers again, answer.
    /// </summary>
    private static NginxBlock UdpUpstream(LoadBalancer balancer, Listener listener, string name)
    {
        var upstream = Shared(name, 2 * listener.Backends.Length);
        var overrides = NginxOverrides.Find(balancer.Nginx, listener.Name, upstream: true);
        var isBalanced = overrides.Entries.Any(e => NginxDirectives.IsBalancing(e.Key));
        if (!isBalanced)
            upstream.Add("least_conn");
        AddServers(upstream, listener, overrides, "max_fails=1 fail_timeout=30s");
        // Not all balancing methods allow these parameters, and nginx never excludes a single server.
        if (!isBalanced && listener.Backends.Length > 1)
            AddServers(upstream, listener, MapValue.Empty, "max_fails=0 backup");
        upstream.Override(overrides.Without(ServerWords), isUpstream: true);
        return upstream;
    }

    /// <summary>
    /// An upstream whose state all nginx processes share. A server needs less than a kilobyte (nginx 1.22).
    /// </summary>
    private static NginxBlock Shared(string name, int servers) =>
        new NginxBlock("upstream", name).Add(
            "zone",
            name,
            string.Create(CultureInfo.InvariantCulture, $"{64 + 2 * servers}k")
        );

    private static void AddServers(NginxBlock upstream, Listener listener, MapValue overrides, string words)
    {
        if (overrides.Find(ServerWords) is { } own)
            words = string.Join(' ', OverrideValues.Read(own));
        foreach (var agent in listener.Backends)
            upstream.AddRaw(
                ServerWords,
                $"{Listening.EndpointFromOutside(agent, listener.Name.Name)} {words}".TrimEnd()
            );
    }

    private static NginxBlock Server(LoadBalancer balancer, Listener listener, string upstream, bool udp)
    {
        var server = new NginxBlock("server");
        foreach (var address in balancer.Addresses)
        {
            var at = Address.WithPort(address, listener.Port);
            if (udp)
                server.Add("listen", at, "udp");
            else
                server.Add("listen", at);
        }

        // With one request per session, a client that retries gets another server.
        if (udp)
            server
                .Add("proxy_pass", upstream)
                .Add("proxy_requests", "1")
                .Add("proxy_responses", "1")
                .Add("proxy_timeout", "2s");
        // A blocking query takes longer than nginx's default timeout. Without keepalive, a client would wait as long
        // for a server that lost its power.
        else
            server
                .Add("proxy_pass", upstream)
                .Add("proxy_connect_timeout", "3s")
                .Add("proxy_timeout", FormattableString.Invariant($"{listener.TimeoutMinutes}m"))
                .Add("proxy_socket_keepalive", "on");
        server.Override(NginxOverrides.Find(balancer.Nginx, listener.Name, upstream: false));
        return server;
    }

    private static bool IsJoinSeed(Listener listener) => listener.Name.Name is "server" or "serf_lan" or "serf_wan";
}
