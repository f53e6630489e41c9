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

    private const string Users = """
        { prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
        url=http://10.0.2.100:8500/v1/kv header=@$HOME/header
        echo "X-Consul-Token: $(<~/secrets/management.token)" >~/header
        write() {
            i=$((i + 1))
            curl -sf -m 2 -H "$header" -X PUT "$url/w/$i" -d x && echo "w/$i" >>~/acknowledged
        }
        watch() {
            curl -sf -m 12 -H "$header" -D ~/watched "$url/w/?keys&wait=10s&index=${index:-1}" &&
                index=$(sed -n 's/^X-Consul-Index: \([0-9]*\).*/\1/pI' ~/watched)
        }
        look_up() { on w1 'dig +short +time=1 +tries=2 @127.0.0.1 web.service.consul | grep -qx 10.0.1.1'; }
        as_admin() { # HOST COMMAND
            on "$1" "read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; ${*:2}" <~/secrets/management.token
        }
        wait_for_voters() { # a server that comes back votes after 10 seconds
            for _ in {1..60}; do
                ! as_admin w1 'curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" \
                    127.0.0.1:8500/v1/operator/autopilot/health' | grep -q '"FailureTolerance":1' || return 0
                sleep 1
            done
            return 1
        }
        count_lost() {
            sort ~/acknowledged >~/sorted # first, because writes go on
            as_admin w1 'consul kv get -keys w/' | sort >~/kept
            echo "lost: $(comm -23 ~/sorted ~/kept | wc -l) of $(wc -l <~/sorted)"
        }
        keep_closed s{1,2,3}/{8300,8301,8500} w1/{8301,8500}
        ask write write
        ask watch watch
        ask names look_up
        sleep 3

        """;

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void writes_pause_for_seconds_and_none_is_lost(string version) =>
        Check(
            version,
            scenarios: 7,
            """
            during 'the leader restarts' on $(leader w1) 'systemctl restart consul'
            leader=$(leader w1)
            during 'the leader loses its power' crash $leader
            during 'it comes back' start $leader
            wait_for_voters
            during 'a load balancer loses its power' crash lb1
            during 'it comes back' start lb1
            leader=$(leader w1)
            lose_both() { crash $leader; crash lb1; }
            during 'the leader and a load balancer lose their power' lose_both
            start_both() { boot $leader; boot lb1; wait_for $leader; wait_for lb1; }
            during 'both come back' start_both
            count_lost
            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void a_bad_network_loses_no_write(string version) =>
        Check(
            version,
            scenarios: 8,
            """
            leader=$(leader w1)
            during 'the leader loses its network' unplug $leader
            during 'it comes back' plug $leader
            wait_for_voters
            leader=$(leader w1)
            lose_packets() {
                nsenter --net=/run/netns/$leader nft \
                    'table ip loss { chain in { type filter hook input priority -10; numgen random mod 5 0 drop; }; }'
            }
            during 'the leader loses every fifth packet' lose_packets
            during 'it gets all packets' nsenter --net=/run/netns/$leader nft delete table ip loss
            during 'the leader has a slow network' nsenter --net=/run/netns/$leader \
                tc qdisc add dev eth0 root tbf rate 512kbit burst 10kb latency 200ms
            during 'it is fast again' nsenter --net=/run/netns/$leader tc qdisc delete dev eth0 root
            during 'the resolver restarts' on w1 'systemctl restart unbound'
            during 'the firewall restarts' on $(leader w1) 'systemctl restart nftables'
            count_lost
            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void the_next_deployment_finishes_one_that_was_killed(string version) =>
        Check(
            version,
            scenarios: 2,
            """
            sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
            kill_install() {
                deploy & local deployment=$!
                until on s1 'test -e /var/lib/consulgen/consul.undo'; do
                    [[ -d /proc/$deployment ]] || return 1
                    sleep 0.1
                done
                on s1 'kill -KILL $(fuser /var/lib/consulgen 2>/dev/null)'
                ! wait $deployment
            }
            during 'something kills install.sh in a rolling change' kill_install
            during 'the next deployment finishes it' deploy
            for host in s1 s2 s3; do
                as_admin $host 'curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" 127.0.0.1:8500/v1/agent/self' |
                    grep -qE '"ConsulRaftHeartbeatTimeout": *"2s"'
            done
            count_lost
            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void a_deployment_can_be_repeated_after_a_host_was_unreachable(string version) =>
        Check(
            version,
            scenarios: 2,
            """
            sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
            lose_host() { unplug s2 && ! deploy && plug s2; }
            during 'Ansible cannot reach a server' lose_host
            restart_proxies() {
                apply & local deployment=$!
                while [[ -d /proc/$deployment ]]; do
                    for host in lb1 lb2; do on $host 'systemctl restart haproxy'; sleep 3; done
                done
                wait $deployment && check_promise
            }
            during 'load balancers restart during a deployment' restart_proxies
            count_lost
            """
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "tc")]
    [ConsulSince("1.7.3")]
    public void certificates_are_renewed_while_clients_write(string version) =>
        Check(
            version,
            scenarios: 1,
            """
            certificate() { # that the agent presents
                on s1 'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>/dev/null | openssl x509'
            }
            old=$(certificate)
            renew() {
                consulgen secrets "$INVENTORY" -o ~/secrets --rotate s1 && deploy &&
                    new=$(certificate) && [[ $new != "$old" ]]
            }
            during 'a certificate is renewed' renew
            count_lost
            """,
            inventory: Inventory
                .Replace("tls: {}", "tls: { https: true }", StringComparison.Ordinal)
                .Replace("client_addr:", "addresses: { http: 0.0.0.0 }, client_addr:", StringComparison.Ordinal)
        );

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
            inventory: Inventory.Replace("nftables", "firewalld", StringComparison.Ordinal)
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft", "/usr/bin/qemu-x86_64", Clock)]
    [ConsulSince("1.7.3")]
    public void a_clock_that_jumps_loses_no_write(string version) =>
        Check(
            version,
            scenarios: 4,
            $$"""
            leader=$(leader w1)
            set_clock() { on $leader "echo $1 >/run/clock"; }
            set_clock +0
            # Go reads the clock without libc, so libfaketime can only change it for an emulator.
            on $leader 'emulator="/usr/bin/qemu-x86_64 -E LD_PRELOAD="
                mkdir -p /run/systemd/system/consul.service.d
                printf "%s\n" "[Service]" MemoryDenyWriteExecute=no SystemCallFilter= \
                    "Environment=LD_PRELOAD={{Clock}} FAKETIME_TIMESTAMP_FILE=/run/clock" \
                    "Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_NO_CACHE=1" ExecStart= \
                    "ExecStart=$emulator /usr/local/bin/consul agent -config-dir=/etc/consul.d" \
                    >/run/systemd/system/consul.service.d/clock.conf
                systemctl daemon-reload; systemctl restart consul'
            wait_for_voters
            for _ in {1..9}; do
                [[ $(leader w1) != $leader ]] || break
                # An emulated server rarely wins an election, so it gets the leadership if this Consul can transfer it.
                api w1 "operator/raft/transfer-leader?id=$(on $leader 'cat /opt/consul/node-id')" -X POST ||
                    on $(leader w1) 'systemctl restart consul'
                wait_for_voters
            done
            [[ $(leader w1) == $leader ]]
            during 'the clock of the leader jumps ahead by a day' set_clock +1d
            during 'it is right again' set_clock +0
            during 'it jumps back by a day' set_clock -1d
            during 'it is right again' set_clock +0
            count_lost
            """
        );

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
            inventory: Inventory.Replace("VERSION", "VERSION, service_manager: supervisor", StringComparison.Ordinal)
        );

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "unbound", "dig", "nft")]
    [ConsulSince("1.7.3")]
    public void agents_get_certificates_although_a_server_fails(string version) =>
        Check(
            version,
            scenarios: 2,
            """
            sed 's/^acl:/tls: {}\nacl:/' "$INVENTORY" >~/next
            consulgen transition tls "$INVENTORY" ~/next -o ~/phases
            cp ~/phases/1-*.yml "$INVENTORY"
            consulgen secrets "$INVENTORY" -o ~/secrets # creates the CA
            follower=s1
            [[ $(leader w1) != s1 ]] || follower=s2
            lose_server() { crash $follower && ! deploy && start $follower; }
            during 'a server has no power when TLS is turned on' lose_server
            during 'the next deployment finishes it' deploy
            for host in s1 s2 s3 w1; do on $host 'test -s /etc/consul.d/tls/agent.pem'; done
            count_lost
            """,
            inventory: "name: failures\n" + Inventory.Replace("tls: {}\n", "", StringComparison.Ordinal)
        );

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
    [ConsulRelease("1.21.4", "1.22.7")]
    [ConsulRelease("1.21.4", "2.1.0")]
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
            """
            leader=$(leader w1)
            fill_disk() {
                ! on $leader 'dd if=/dev/zero of=/opt/consul/full bs=64k' || return
                # Consul 1.21 reserves 64 MB for its log, and notices nothing until it has used them.
                head -c 500000 /dev/zero >~/large
                for _ in {1..40}; do
                    curl -sf -m 2 -H "$header" -T ~/large "$url/large/[1-5]"
                    ! on $leader 'journalctl -u consul | grep -q "no space left"' || return 0
                done
                return 1
            }
            during 'the disk of the leader is full' fill_disk
            free_disk() { on $leader 'rm /opt/consul/full; systemctl restart consul'; }
            during 'it has space again' free_disk
            wait_for_voters
            as_admin s1 'for _ in {1..9}; do ! consul snapshot save /root/saved.snap || exit 0; done; exit 1'
            restore() {
                for host in s1 s2 s3; do on $host 'systemctl stop consul; rm -rf /opt/consul/*'; done
                for host in s1 s2 s3; do on $host 'systemctl start consul'; done
                for _ in {1..60}; do
                    ! on s1 'consul acl bootstrap' >~/bootstrap || break
                    sleep 1
                done
                sed -n 's/^SecretID: *//p' ~/bootstrap | on s1 'read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN
                    consul snapshot restore /root/saved.snap'
                for host in s1 s2 s3; do
                    # There is another election after the restore.
                    curl -sf --retry 20 --retry-delay 1 --retry-all-errors -H "$header" -X PUT \
                        -d "{\"Node\": \"$host\"}" "${url%kv}catalog/deregister"
                done
            }
            count_lost
            during 'all data is lost and restored' restore
            for _ in {1..90}; do
                [[ $(as_admin s1 'consul catalog nodes' | grep -c '^s[123] ') != 3 ]] || break
                sleep 1
            done
            [[ $(as_admin s1 'consul catalog nodes' | grep -c '^s[123] ') == 3 ]]
            """,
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
            $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers:
                  agent: { limits: { http_max_conns_per_client: 20 } }
                  hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
                load_balancers:
                  software: haproxy
                  listeners: { servers: [http] }
                  hosts: { lb1: { address: 10.0.2.1 } }
            """,
            """
            { prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
            url=http://10.0.2.1:8500/v1/kv/watched
            curl -sf -m 5 --retry 30 --retry-delay 1 --retry-all-errors -X PUT "$url" -d x >/dev/null
            index=$(curl -s "$url" | grep -o '"ModifyIndex":[0-9]*')
            wait_for_change() {
                curl -s -o /dev/null -w '%{http_code}\n' "$url?wait=9m&index=${index#*:}" >>~/answers || :
            }
            for _ in {1..70}; do wait_for_change & done
            # Health checks use connections too. Take those that they occupied at that moment.
            for _ in {1..10}; do sleep 0.7; wait_for_change & done
            sleep 3
            # Every server has its 20 connections. The load balancer doesn't take them for dead.
            echo "at the limit: $(for _ in {1..9}; do curl -s -m 5 -o /dev/null -w '%{http_code}\n' "$url" || :; done |
                sort -u | xargs)"
            before=$(wc -l <~/answers)
            # If the leader fails, everyone gets an answer.
            follower=s2
            [[ $(leader s1) != s2 ]] || follower=s3
            unplug $follower
            for _ in {1..40}; do
                noticed=$(($(wc -l <~/answers) - before))
                ((noticed < 10)) || break
                sleep 1
            done
            sleep 2
            echo "noticed by $(($(wc -l <~/answers) - before))"
            """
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
            $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                load_balancers:
                  listeners: { servers: [http] }
                  hosts: { lb1: { address: 10.0.2.1 } }
            """,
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
        string inventory = Inventory
    )
    {
        var output = Lab.Run(
            "failures",
            inventory.Replace("VERSION", version, StringComparison.Ordinal),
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
