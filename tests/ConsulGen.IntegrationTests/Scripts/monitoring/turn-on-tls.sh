# shellcheck shell=bash
# LiveMonitoringTests runs this script.
{ prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
add_host prometheus 10.255.0.1
on prometheus 'groupadd --system prometheus'
send() { tar -c prometheus | on prometheus 'tar -x --no-same-owner -C /srv'; }
send
on prometheus 'systemd-run -q -u metrics \
    prometheus --config.file=/srv/prometheus/prometheus.yml --storage.tsdb.path=/srv/data'
change_to() { # INVENTORY
    cp "$1" "$INVENTORY"
    deploy
    sed -n '/ --show /,+1p' prometheus/README.md |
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
for phase in ~/tls-phases/*.yml; do change_to "$phase"; done

sleep 16
for _ in {1..45}; do [[ $(count_targets) != 2 ]] || break; sleep 1; done
echo "targets: $(count_targets)"
echo "members: $(on s1 consul members | grep -c alive)"
