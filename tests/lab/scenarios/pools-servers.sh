# shellcheck shell=bash source=pools-common.sh
# For pools.yml. All servers are replaced twice while a client writes. The second time is an upgrade to $NEXT.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

# It prints each key that Consul has acknowledged, with the time.
write_keys='import http.client, itertools, sys, time
headers = {"X-Consul-Token": input()}
for number in itertools.count():
    try:
        connection = http.client.HTTPConnection("127.0.0.1:8500", timeout=30)
        connection.request("PUT", f"/v1/kv/writes/{number}", "x", headers)
        if connection.getresponse().read().strip() == b"true":
            print(f"writes/{number}", time.time(), flush=True)
    except OSError:
        pass
    time.sleep(0.2)'

check_acknowledged() { # since the last call
    local pause
    sleep 3
    cp written checked
    api w1 'kv/writes/?keys&consistent' | grep -o 'writes/[0-9]*' | sort >stored
    [[ -s checked && ! $(cut -d' ' -f1 checked | sort | comm -23 - stored) ]]
    pause=$(tail -n +"${checked:-1}" checked | awk -v now="$(date -r checked +%s)" '
        last && $2 - last > most { most = $2 - last } { last = $2 }
        END { printf "%.1f", (now - last > most ? now - last : most) }')
    checked=$(wc -l <checked)
    echo "$checked acknowledged writes, none lost. The longest pause was $pause s."
    ((${pause%.*} < 10))
}

has_voters() { [[ $(api w1 operator/raft/configuration | grep -o '"Voter":true' | wc -l) == "$1" ]]; }

start_cluster
boot_from workers w1 10.0.1.1
await_ready w1
on w1 "python3 -c '$write_keys'" <secrets/management.token >written &

title 'one at a time'
for old in 1 2 3; do
    start_servers $((old + 3))
    on "s$old" consul-retire
    delete "s$old"
    publish_servers 10.0.0.{$((old + 1)),$((old + 2)),$((old + 3))}
    has_voters 3
done
check_acknowledged

title 'an upgrade: three new servers, and three retire at the same moment'
cp "$INVENTORY" deployed.yml
edit "s/^    servers:/&\n      consul: { version: $NEXT }/"
echo 'risks: [{ accept: upgrade-skips-versions, reason: the lab has few releases }]' >>"$INVENTORY"
succeeds consulgen plan deployed.yml "$INVENTORY"
says 'replace its machines'
apply
says '3 of 3 machines in servers run old files'
build_image servers
start_servers 7 8 9
publish_servers 10.0.0.{7,8,9}
retiring=()
for name in s4 s5 s6; do
    on "$name" consul-retire &
    retiring+=($!)
done
for job in "${retiring[@]}"; do wait "$job"; done
delete s4 s5 s6
has_voters 3
check_acknowledged
succeeds launch status
says "3 on $NEXT"

title 'without successors, only one of three may retire'
for name in s7 s8 s9; do
    { on "$name" 'consul-retire --wait 25' && echo retired; } &>"$name.log" &
    retiring+=($!)
done
wait "${retiring[@]:3}" || :
[[ $(cat s?.log | grep -c '^retired') == 1 ]]
grep -q "can't leave" s?.log
has_voters 2
check_acknowledged
title 'done'
