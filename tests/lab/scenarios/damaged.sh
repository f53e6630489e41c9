# shellcheck shell=bash source=common.sh
# Deployments on a damaged cluster lose no quorum and no write, and a bad change gets no further than one host.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'first start'
cp "$INVENTORY" "$HOME/first.yml"
first=$(leader web1)
mapfile -t followers < <(printf '%s\n' server1 server2 server3 | grep -vx "$first")

title 'a server is off, autopilot has dropped it, and another one needs a restart'
crash "${followers[0]}"
is_dropped() { [[ $(api "$first" status/peers | grep -o :8300 | wc -l) == 2 ]]; }
eventually is_dropped
before=$(processes "${followers[1]}")
edit "s/\(${followers[1]}: { address: [0-9.]*\)/\1, agent: { disable_coordinates: true }/"
fails 'should have 3 voters' deploy --limit "${followers[1]}" --timeout 8
[[ $(processes "${followers[1]}") == "$before" ]]
cp "$HOME/first.yml" "$INVENTORY"

title 'that server lacks a write, and the volumes of the other two are not mounted'
[[ $(api "$first" kv/late -X PUT -d yes) == true ]]
for server in "$first" "${followers[1]}"; do
    crash "$server"
    mv "$LAB/$server/opt/consul" "$LAB/$server/opt/volume"
    install -d -m 755 "$LAB/$server/opt/consul"
done
for server in server1 server2 server3; do start $server; done
fails 'had data, but /opt/consul has none' deploy
says 'consulgen recover' 'Nothing was changed'
for server in "$first" "${followers[1]}"; do on "$server" 'rm -r /opt/consul && mv /opt/volume /opt/consul'; done
change 'the volumes are back'
[[ $(api web1 'kv/late?raw&consistent') == yes ]]

title 'a health check with the wrong port, and a retry'
edit 's|/", interval: 1s|:81/", interval: 1s|'
for _ in 1 2; do
    fails 'web1 fails the health check' deploy --timeout 5
    says 'The change was rolled back'
    never_says 'web2: '
done
are_both_passing() { [[ $(api server1 'health/service/web?passing' | grep -o '"Service":"web"' | wc -l) == 2 ]]; }
eventually are_both_passing

title 'the same check, while the first client only gossips, and so keeps its last good status in the catalog'
on web1 'ip rule add ipproto tcp dport 8300 prohibit'
fails "web1 can't report its health checks" deploy --timeout 5
says 'The change was rolled back'
never_says 'web2: '
on web1 'ip rule delete ipproto tcp dport 8300 prohibit'
cp "$HOME/first.yml" "$INVENTORY"

change 'an entry is deleted, and a restore by hand brings it back' \
    's/^config_entries:/&\n  - { kind: service-defaults, name: db, protocol: tcp }/'
eventually api server1 snapshot -o /tmp/by-hand.snap
change 'the deletion' '/name: db/d' -- --prune-all
api server1 snapshot -X PUT --data-binary @/tmp/by-hand.snap
fails 'service-defaults/db is left over' deploy
change 'the second deletion' -- --prune-all
