namespace ConsulGen.Tests.Consumers;

/// <summary>haproxy reads its configuration and forwards requests to healthy agents.</summary>
public class HaproxyConsumerTests
{
    private const string Config = "rootfs/etc/haproxy/consul/haproxy.cfg";

    public static TheoryData<string, string> LoadBalancers =>
        new()
        {
            { "haproxy", "lb1" },
            { "haproxy", "lb2" },
            { "shared-address", "six1" },
        };

    [ConditionalTheory("haproxy")]
    [MemberData(nameof(LoadBalancers))]
    public void haproxy_accepts_the_configuration(string bundle, string host)
    {
        using var directory = new ScratchDirectory();
        var inventory = Cases.Inventory("emit", bundle);
        var config = directory.Write("haproxy.cfg", Written(inventory, host));

        var ran = Run.Program(Programs.Path("haproxy"), ["-c", "-q", "-f", config]);

        Assert.True(ran.ExitCode == 0, ran.Error);
        // The names in this case don't exist, and haproxy starts without them.
        Assert.DoesNotContain(ran.Error.Split('\n'), l =>
            l.StartsWith("[WARNING]", StringComparison.Ordinal) && !l.Contains("resolve", StringComparison.Ordinal)
        );
    }

    [ConditionalTheory(Needs.Root, "haproxy", "python3")]
    [InlineData("10.0.0.1")]
    public void requests_go_only_to_servers_with_a_leader(string healthy)
    {
        using var machines = NamespaceMachines.OfRoot();
        var config = Written(
            """
            consul: { version: 1.21.4 }
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:5]": { address: "10.0.0.[1:5]" } } }
                load_balancers: { software: haproxy, listeners: { servers: [http] },
                  hosts: { lb: { address: 10.0.2.1 } } }
            """,
            "lb"
        );
        File.WriteAllText(machines["haproxy.cfg"], config);
        File.WriteAllText(machines["agent.py"], Agent);
        machines.Do("machine lb 10.0.2.1; machine s1 10.0.0.1; machine s2 10.0.0.2; machine s3 10.0.0.3");
        // The second server has no leader, the third one can't reach it, and the others are down.
        machines.Do(
            """
            on s1 python3 $scratch/agent.py 10.0.0.1 '"10.0.0.1:8300"' >/dev/null 2>&1 &
            on s2 python3 $scratch/agent.py 10.0.0.2 '""' >/dev/null 2>&1 &
            on s3 python3 $scratch/agent.py 10.0.0.3 \
                'rpc error: dial tcp 10.0.0.3:0->10.0.0.9:8300: connection refused' >/dev/null 2>&1 &
            on lb haproxy -db -f $scratch/haproxy.cfg >/dev/null 2>&1 &
            """
        );

        var said = machines.Do(
            """
            ask() { exec 3<>/dev/tcp/10.0.2.1/8500 && printf 'GET /v1/kv/a HTTP/1.0\r\n\r\n' >&3 && tail -n 1 <&3; }
            export -f ask
            for i in {1..100}; do
                answers=$(on lb timeout 5 bash -c 'for i in {1..9}; do ask; echo; done' 2>/dev/null | sort -u)
                [[ $answers != 10.0.0.1 ]] || break
                sleep 0.2
            done
            echo "$answers"
            """
        );

        Assert.Equal(healthy, said);
    }

    /// <summary>
    /// While other requests wait, a server that has just stopped has the fewest connections. haproxy closes one
    /// connection when it notices.
    /// </summary>
    [ConditionalTheory(Needs.Root, "haproxy", "python3", "curl", "fuser")]
    [InlineData(30)]
    public void requests_do_not_wait_for_a_server_that_has_stopped(int waiting)
    {
        using var machines = NamespaceMachines.OfRoot();
        var config = Written(
            """
            consul: { version: 1.21.4 }
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                load_balancers: { software: haproxy, listeners: { servers: [http] },
                  hosts: { lb: { address: 10.0.2.1 } } }
            """,
            "lb"
        );
        File.WriteAllText(machines["haproxy.cfg"], config);
        File.WriteAllText(machines["agent.py"], Agent);

        var answers = machines.Do(TestScript.Read("haproxy/stopped-server.sh", ("WAITING", $"{waiting}")));

        Assert.Matches("^[01] 0$", answers);
    }

    [ConditionalTheory(Needs.Root, "haproxy", "python3", "dnsmasq")]
    [InlineData("s1.corp.example")]
    public void servers_are_found_if_dns_answers_after_haproxy_has_started(string name)
    {
        using var machines = NamespaceMachines.OfRoot();
        var config = Written(
            $$"""
            consul: { version: 1.21.4 }
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: {{name}} } } }
                load_balancers: { software: haproxy, listeners: { servers: [http] },
                  hosts: { lb: { address: 10.0.2.1 } } }
            """,
            "lb"
        );
        File.WriteAllText(machines["haproxy.cfg"], config);
        File.WriteAllText(machines["agent.py"], Agent);
        File.WriteAllText(machines["resolv.conf"], "nameserver 10.0.2.1\n");

        var answer = machines.Do(TestScript.Read("haproxy/late-dns.sh", ("SERVER_NAME", name)));

        Assert.Equal("found", answer);
    }

    /// <summary>Only the agent that a caller has used knows the services that it has registered.</summary>
    [ConditionalTheory(Needs.Root, "haproxy", "python3", "curl")]
    [InlineData(60)]
    public void the_removal_of_an_agent_moves_no_caller_of_another_one(int callers)
    {
        using var machines = NamespaceMachines.OfRoot();
        foreach (var first in (int[])[1, 2])
            File.WriteAllText(
                machines[$"from{first}.cfg"],
                Written(
                    $$"""
                    consul: { version: 1.21.4 }
                    agent: { client_addr: 0.0.0.0 }
                    datacenters:
                      dc1:
                        servers: { hosts: { s1: { address: 10.0.9.1 } } }
                        clients: { hosts: { "c[{{first}}:3]": { address: "10.0.0.[{{first}}:3]" } } }
                        load_balancers: { software: haproxy, listeners: { clients: [http] },
                          hosts: { lb: { address: 10.0.2.1 } } }
                    """,
                    "lb"
                )
            );
        File.WriteAllText(machines["agent.py"], Agent);

        var pairs = machines.Do(TestScript.Read("haproxy/removed-agent.sh", ("CALLERS", $"{callers}"))).Split('\n');

        var ofOthers = pairs.Where(pair => !pair.StartsWith("10.0.0.1 ", StringComparison.Ordinal));
        Assert.Equal(["10.0.0.2 10.0.0.2", "10.0.0.3 10.0.0.3"], ofOthers);
    }

    /// <summary>Responds with its address. The second argument is its answer about the leader.</summary>
    private const string Agent = """
        import http.server, sys, time
        class Agent(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if self.path == '/wait': time.sleep(60)
                self.send_response(500 if sys.argv[2].startswith('rpc error') else 200)
                self.end_headers()
                self.wfile.write(sys.argv[2 if self.path == '/v1/status/leader' else 1].encode())
            def log_message(self, *args): pass
        http.server.ThreadingHTTPServer((sys.argv[1], 8500), Agent).serve_forever()
        """;

    private static string Written(string inventory, string host) =>
        Inputs.Build(inventory).Files.Single(f => f.Path == $"hosts/dc1/{host}/{Config}").Text;
}
