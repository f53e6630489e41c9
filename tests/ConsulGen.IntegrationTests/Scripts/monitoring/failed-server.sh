# shellcheck shell=bash
# LiveMonitoringTests runs this script.
{ prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
# The node exporter of a server reports the text files.
for host in s1 s2 s3; do
    on $host 'mkdir -p /var/lib/prometheus/node-exporter && cd /var/lib/prometheus/node-exporter
        touch consul-backup.prom && ln -s consul-backup.prom metrics
        systemd-run -q -p WorkingDirectory=$PWD python3 -m http.server 9100'
done
on "$(leader s1)" consul-backup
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
on "$leader" 'curl -s -o /dev/null -X PUT -d x 127.0.0.1:8500/v1/kv/w/[1-300]'
command=$(sed -n 's/.*To find it, run `\([^`]*\)`.*/\1/p' prometheus/rules/consul.rules.yml)
find_failed() {
    on "$leader" "$command" | tr -d '\n" ,' | grep -oE 'Name:s[123]|Healthy:(true|false)' |
        sed -n '/Name/h; /false/{g; s/Name://p}'
}
for _ in {1..30}; do [[ ! $(find_failed) ]] || break; sleep 1; done
echo "failed server: $(find_failed)"
echo "cut off: $cut"
