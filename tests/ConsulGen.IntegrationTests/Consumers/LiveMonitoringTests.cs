namespace ConsulGen.Tests.Consumers;

/// <summary>A bundle's monitoring shows what is wrong with a cluster, and nothing else.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveMonitoringTests
{
    [ConditionalTheory(Needs.Lab, "prometheus")]
    [ConsulSince("1.7.3")]
    public void alerts_are_silent_and_their_commands_find_the_failed_server(string version)
    {
        var output = Lab.Run(
            "watched",
            $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, performance: { raft_multiplier: 1 } }
            backup: { every: 1h }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            prometheus: { scrape_agents: true, alerts: true }
            """,
            """
            { prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
            # The node exporter of a server reports the text files.
            for host in s1 s2 s3; do
                on $host 'mkdir -p /var/lib/prometheus/node-exporter && cd /var/lib/prometheus/node-exporter
                    touch consul-backup.prom && ln -s consul-backup.prom metrics
                    systemd-run -q -p WorkingDirectory=$PWD python3 -m http.server 9100'
            done
            on $(leader s1) consul-backup
            add_host prometheus 10.255.0.1
            tar -c prometheus | on prometheus 'tar -x --no-same-owner -C /srv && systemd-run -q -u metrics \
                prometheus --config.file=/srv/prometheus/prometheus.yml --storage.tsdb.path=/srv/data'
            ask_prometheus() { on prometheus "curl -s 127.0.0.1:9090/api/v1/$1"; }
            wait_until() { # ANSWER PATH
                for _ in {1..90}; do
                    [[ $(ask_prometheus "$2") != *"$1"* ]] || return 0
                    sleep 1
                done
                ask_prometheus "$2"
                return 1
            }
            wait_until '"6"]' 'query?query=count\(up==1\)'
            on prometheus 'systemctl restart metrics'
            wait_until '"6"]' 'query?query=count\(up==1\)'
            sleep 16 # until it evaluates the alerts
            wait_until '"alerts":[]' alerts

            # Gossip still reaches this server, and Raft doesn't.
            leader=$(leader s1) cut=s1
            [[ $leader != s1 ]] || cut=s2
            nsenter --net=/run/netns/$cut nft \
                'table ip cut { chain in { type filter hook input priority -10; tcp dport 8300 drop; }; }'
            on $leader 'curl -s -o /dev/null -X PUT -d x 127.0.0.1:8500/v1/kv/w/[1-300]'
            command=$(sed -n 's/.*To find it, run `\([^`]*\)`.*/\1/p' prometheus/rules/consul.rules.yml)
            find_failed() {
                on $leader "$command" | tr -d '\n" ,' | grep -oE 'Name:s[123]|Healthy:(true|false)' |
                    sed -n '/Name/h; /false/{g; s/Name://p}'
            }
            for _ in {1..30}; do [[ ! $(find_failed) ]] || break; sleep 1; done
            echo "failed server: $(find_failed)"
            echo "cut off: $cut"
            """
        );

        var cut = Regex.Match(output, "\ncut off: (s[123])\n").Groups[1].Value;
        Assert.Contains($"\nfailed server: {cut}\n", output, StringComparison.Ordinal);
    }

    /// <summary>With the files and secrets that the bundle has for Prometheus.</summary>
    [ConditionalTheory(Needs.Lab, "prometheus")]
    [ConsulSince("1.10.11")]
    public void prometheus_reaches_agents_after_tls_is_turned_on(string version)
    {
        var output = Lab.Run(
            "tls",
            $$"""
            name: tls
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: "127.0.0.1 ${address}", performance: { raft_multiplier: 1 } }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { c1: { address: 10.0.1.1 } } }
            prometheus: { scrape_agents: true, alerts: true }
            """,
            """
            { prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
            add_host prometheus 10.255.0.1
            on prometheus 'groupadd --system prometheus'
            send() { tar -c prometheus | on prometheus 'tar -x --no-same-owner -C /srv'; }
            send
            on prometheus 'systemd-run -q -u metrics \
                prometheus --config.file=/srv/prometheus/prometheus.yml --storage.tsdb.path=/srv/data'
            change_to() { # INVENTORY
                cp $1 "$INVENTORY"
                deploy
                # As the bundle's README says.
                sed -n '/^## Prometheus/,/^```$/ { /^for name/,+1p }' README.md |
                    sed "s|secrets [^ ]* --show|secrets $INVENTORY -o ~/secrets --show|" | bash -e
                send
                on prometheus 'systemctl kill -s HUP metrics'
            }
            count_targets() {
                on prometheus "curl -s -G 127.0.0.1:9090/api/v1/query --data-urlencode \
                    'query=count(up{instance=~\".*:8501\"} == 1)'" | grep -o '"[0-9]*"]' | tr -d '"]'
            }

            sed 's/^agent:/tls: { https: true }\n&/' "$INVENTORY" >~/next
            consulgen transition tls "$INVENTORY" ~/next -o ~/tls-phases
            rmdir ~/secrets # The cluster gets its first ones, which needs --new-cluster.
            for phase in ~/tls-phases/*.yml; do change_to $phase; done

            sleep 16
            for _ in {1..45}; do [[ $(count_targets) != 2 ]] || break; sleep 1; done
            echo "targets: $(count_targets)"
            echo "members: $(on s1 consul members | grep -c alive)"
            """
        );

        Assert.Contains("\ntargets: 2\nmembers: 2\n", output, StringComparison.Ordinal);
    }
}
