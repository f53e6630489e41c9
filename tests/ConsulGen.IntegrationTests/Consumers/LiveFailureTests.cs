using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// What users notice when something fails. Through the shared address of two load balancers, one program writes and one
/// waits for changes. Another one looks up a service. Each line with "during" is a scenario.
/// </summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveFailureTests(ITestOutputHelper log)
{
    /// <summary>
    /// In seconds. An election takes about 3, and the machine can be busy. A request that waits for changes can last
    /// 12.
    /// </summary>
    private const double LongestPause = 20;

    private const string Clock = "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1";

    private const string Inventory = """
        consul: { version: VERSION }
        agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, performance: { raft_multiplier: 1 } }
        gossip: {}
        tls: {}
        acl: {}
        firewall: nftables
        dns_forward: unbound
        lint: { ignore: { api-unencrypted: the clients of the test use plain HTTP, default-token-exposed: a lab } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { web: { port: 8080, check: { http: "http://127.0.0.1:8080/", interval: 2s } } }
              hosts: { w1: { address: 10.0.1.1 } }
            load_balancers:
              software: haproxy
              vip: 10.0.2.100
              listeners: { servers: [http] }
              hosts: { lb1: { address: 10.0.2.1 }, lb2: { address: 10.0.2.2 } }

        """;

    /// <summary>The inventories that the tests start from, with the word VERSION for Consul's release.</summary>
    internal static readonly Dictionary<string, string> Variants = new(StringComparer.Ordinal)
    {
        ["plain"] = Inventory,
        ["https"] = Inventory
            .Replace("tls: {}", "tls: { https: true }", StringComparison.Ordinal)
            .Replace("client_addr:", "addresses: { http: 0.0.0.0 }, client_addr:", StringComparison.Ordinal),
        ["firewalld"] = Inventory.Replace("nftables", "firewalld", StringComparison.Ordinal),
        ["supervisor"] = Inventory.Replace("VERSION", "VERSION, service_manager: supervisor", StringComparison.Ordinal),
        ["without TLS"] = "name: failures\n" + Inventory.Replace("tls: {}", "tls: false", StringComparison.Ordinal),
    };

    private static readonly string Users = TestScript.Read("failures/start-clients.sh");

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void writes_pause_for_seconds_and_none_is_lost(string version) =>
        Check(version, scenarios: 7, TestScript.Read("failures/power-loss.sh"));

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void a_bad_network_loses_no_write(string version) =>
        Check(version, scenarios: 8, TestScript.Read("failures/bad-network.sh"));

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void the_next_deployment_finishes_one_that_was_killed(string version) =>
        Check(version, scenarios: 2, TestScript.Read("failures/killed-deployment.sh"));

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void a_deployment_can_be_repeated_after_a_host_was_unreachable(string version) =>
        Check(version, scenarios: 2, TestScript.Read("failures/unreachable-host.sh"));

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void certificates_are_renewed_while_clients_write(string version) =>
        Check(version, scenarios: 1, TestScript.Read("failures/renewed-certificate.sh"), variant: "https");

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "firewall-cmd")]
    [ConsulSince("1.7.3")]
    public void firewalld_lets_agents_in_during_a_rolling_change(string version) =>
        Check(
            version,
            scenarios: 3,
            """
            sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
            during 'a rolling change with firewalld' deploy
            for_servers() { for host in s1 s2 s3; do on $host "$*" || return; done; }
            during 'firewalld reloads on all servers' for_servers firewall-cmd --reload
            during 'firewalld restarts on all servers' for_servers systemctl restart firewalld
            count_lost
            """,
            variant: "firewalld"
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "/usr/bin/qemu-x86_64", Clock)]
    [ConsulSince("1.7.3")]
    public void a_clock_that_jumps_loses_no_write(string version) =>
        Check(version, scenarios: 4, TestScript.Read("failures/clock-jump.sh", ("FAKETIME_LIBRARY", Clock)));

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "supervisord")]
    [ConsulSince("1.7.3")]
    public void supervisor_keeps_servers_running(string version) =>
        Check(
            version,
            scenarios: 2,
            """
            sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
            during 'a rolling change with supervisor' deploy
            during 'something kills the leader' on $(leader w1) 'pkill -KILL -x consul'
            count_lost
            """,
            variant: "supervisor"
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft")]
    [ConsulSince("1.7.3")]
    public void agents_get_certificates_although_a_server_fails(string version) =>
        Check(version, scenarios: 2, TestScript.Read("failures/turn-on-tls.sh"), variant: "without TLS");

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft")]
    [ConsulSince("1.15.0")]
    public void the_leader_transfers_its_leadership_before_it_restarts(string version) =>
        Check(
            version,
            scenarios: 1,
            """
            sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
            wait_for_voters
            leader=$(leader w1) since=$(date +%s)
            during 'a rolling change restarts the leader' deploy
            on $leader "journalctl -u consul -o cat --since @$since" |
                grep -E 'cluster leadership lost|Caught: signal' | tee ~/events
            [[ $(head -n 1 ~/events) == *'leadership lost'* ]]
            count_lost
            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft")]
    [ConsulRelease("1.8.4", "1.10.11")]
    [ConsulRelease("1.10.11", "1.12.9")]
    [ConsulRelease("1.18.2", "1.21.4")]
    [ConsulRelease("1.22.7", "2.1.1")]
    [ConsulRelease("1.21.4", "2.1.1")]
    public void an_upgrade_stops_at_a_full_disk(string old, string version) =>
        Check(
            old,
            scenarios: 2,
            $$"""
            sed -i 's/{{old}}/{{version}}/' "$INVENTORY"
            upgrade_on_full_disk() { ! on s2 'dd if=/dev/zero of=/var/lib/full bs=64k' && ! deploy; }
            during 'a server has a full disk in an upgrade' upgrade_on_full_disk
            wait_for_voters
            on s2 'rm /var/lib/full'
            during 'the next deployment finishes it' deploy
            [[ $(as_admin w1 'consul members' | grep -c ' alive .* {{version}} ') == 4 ]]
            count_lost
            """,
            prepare: "on s2 'mount -t tmpfs -o size=8m,mode=755 tmpfs /var/lib'\n"
        );

    /// <summary>The recovery page describes the restore.</summary>
    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void full_and_lost_disks_lose_no_write(string version) =>
        Check(
            version,
            scenarios: 3,
            TestScript.Read("failures/disks.sh"),
            // Without servers, nobody can write.
            longest: 240,
            prepare: """
            for host in s1 s2 s3; do on $host 'mkdir /opt/consul; mount -t tmpfs -o size=256m tmpfs /opt/consul'; done

            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy")]
    [ConsulSince("1.10.11")]
    public void programs_that_wait_learn_of_failures(string version)
    {
        var output = Lab.Run(
            "waiting",
            Lab.Inventory("waiting-haproxy", version),
            TestScript.Read("failures/blocking-queries.sh")
        );

        Assert.Matches("at the limit: (200 )?429\n", output);
        var noticed = Regex.Match(output, "\nnoticed by ([0-9]+)").Groups[1].Value;
        Assert.InRange(int.Parse(noticed, CultureInfo.InvariantCulture), 10, 22);
    }

    /// <summary>nginx has no health checks. Only TCP keepalive tells it that a server is unreachable.</summary>
    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    public void nginx_ends_a_blocking_query_to_an_unreachable_server(string version)
    {
        var output = Lab.Run(
            "waiting",
            Lab.Inventory("waiting-nginx", version),
            """
            { prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
            url=http://10.0.2.1:8500/v1/kv/watched
            curl -sf -m 5 --retry 30 --retry-delay 1 --retry-all-errors -X PUT "$url" -d x >/dev/null
            { sleep 2; unplug s1; } &
            SECONDS=0
            curl -s -m 100 "$url?wait=9m&index=999999" || echo "ended after $SECONDS s"
            """
        );
        log.WriteLine(output);

        var seconds = Regex.Match(output, "ended after ([0-9]+) s").Groups[1].Value;
        Assert.InRange(int.Parse(seconds, CultureInfo.InvariantCulture), 3, 90);
    }

    private void Check(
        string version,
        int scenarios,
        string script,
        double longest = LongestPause,
        string prepare = "",
        string variant = "plain"
    )
    {
        var output = Lab.Run(
            "failures",
            Variants[variant].Replace("VERSION", version, StringComparison.Ordinal),
            prepare + Users + script
        );
        log.WriteLine(output);

        var pauses = Regex
            .Matches(output, @" (?:names|watch|write) ([0-9.]+) s")
            .Select(m => double.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture))
            .ToList();
        Assert.True(pauses.Count == 3 * scenarios && pauses.TrueForAll(p => p > 0 && p < longest), output);
        Assert.Matches(@"\nlost: 0 of [1-9][0-9]+\n", output);
    }
}
