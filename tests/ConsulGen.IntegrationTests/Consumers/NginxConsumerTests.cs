namespace ConsulGen.Tests.Consumers;

/// <summary>nginx reads its configuration and forwards requests.</summary>
public class NginxConsumerTests
{
    private const string Listeners = "/etc/nginx/stream.d/consul.conf";
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";

    public static TheoryData<string> LoadBalancers => BundleHost.With(f => f == Listeners);

    [ConditionalTheory(Needs.Namespaces, "nginx", Module)]
    [MemberData(nameof(LoadBalancers))]
    public void nginx_loads_the_listeners_through_the_include_file(string key)
    {
        using var directory = new ScratchDirectory();
        var config = Configured(directory, key, "error_log stderr;");

        // Needs its own namespace, because nginx binds to all addresses.
        var ran = Namespaces.Bash(
            """
            set -e
            ip link set lo up
            echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind
            [[ ! -e /proc/sys/net/ipv6 ]] || echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind
            echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
            exec "$1" -T -q -p "$2" -c "$3" -e stderr
            """,
            Programs.Path("nginx"),
            directory.Path,
            config
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.True(ran.Error.Length == 0, ran.Error);
        // The output names each file that nginx read.
        Assert.Contains($"# configuration file {directory.Path}{Listeners}:", ran.Out, StringComparison.Ordinal);
    }

    [ConditionalTheory(Needs.Namespaces, "nginx", Module, "python3")]
    [InlineData("ip addr add 172.16.0.5/32 dev lo")]
    [InlineData(
        "ip link add d0 type veth peer name d1; ip link set d0 up; ip link set d1 up; ip route add 172.16.0.5 dev d0; "
            + "ip neigh add 172.16.0.5 lladdr 02:00:00:00:00:05 dev d0"
    )]
    public void a_failed_backend_costs_only_one_dns_query(string dead)
    {
        using var directory = new ScratchDirectory();
        var log = directory["log"];
        var config = Configured(directory, "ha-lb/dc1/lb1", $"error_log {log};\nmaster_process off;");
        var back = directory.Write(
            "back.conf",
            $"load_module {Module};\npid {directory["back.pid"]};\nerror_log stderr;\nmaster_process off;\nevents "
                + "{}\n"
                + "stream { server { listen 172.16.0.4:8600 udp; return yes; } }\n"
        );

        // A query counts as lost when nginx gives up, however long that takes.
        var ran = Namespaces.Bash(
            """
            set -e
            ip link set lo up
            ip addr add 172.16.0.4/32 dev lo
            ip addr add 172.16.0.10/32 dev lo
            eval "$5"
            "$1" -p "$2" -c "$3" -e stderr
            "$1" -p "$2" -c "$4" -e stderr
            exec python3 "$6" "$7"
            """,
            Programs.Path("nginx"),
            directory.Path,
            back,
            config,
            dead,
            directory.Write("client.py", Client),
            log
        );

        Assert.Equal("1 lost\n", ran.Out);
    }

    private const string Client = """
        import select, socket, sys
        def lost(): return open(sys.argv[1]).read().count('udp client')
        before = 0
        for question in range(12):
            client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            client.sendto(b'?', ('172.16.0.10', 8600))
            while not select.select([client], [], [], 0.05)[0] and lost() == before: pass
            before = lost()
        print(before, 'lost')
        """;

    /// <summary>The load balancer's files, and a minimal nginx.conf that includes them like Debian's.</summary>
    private static string Configured(ScratchDirectory directory, string key, string directives)
    {
        var host = BundleHost.Of(key);
        foreach (var file in host.Files)
            directory.Write(
                file.TrimStart('/'),
                host.Read(file).Replace("\"/etc/nginx/", $"\"{directory.Path}/etc/nginx/", StringComparison.Ordinal)
            );
        return directory.Write(
            "nginx.conf",
            $"load_module {Module};\npid {directory["pid"]};\n{directives}\ninclude "
                + $"{directory.Path}/etc/nginx/modules-enabled/*.conf;\nevents {{}}\n"
        );
    }
}
