# shellcheck shell=bash
# HaproxyConsumerTests runs this script, and sets CALLERS. It prints each distinct pair of a caller's old and new agent.
: "${scratch:?}" # from an earlier script in the same shell
machine lb 10.0.2.1
for i in 1 2 3; do
    machine c$i 10.0.0.$i
    on c$i python3 "$scratch"/agent.py 10.0.0.$i '"10.0.9.1:8300"' >/dev/null 2>&1 &
done
for i in 1 2 3; do
    for _ in {1..100}; do ! on lb curl -s -m 2 -o /dev/null 10.0.0.$i:8500 || break; sleep 0.1; done
done
for first in 1 2; do
    on lb haproxy -D -p "$scratch"/haproxy.pid -f "$scratch"/from$first.cfg >/dev/null 2>&1
    for ((i = 1; i <= CALLERS; i++)); do
        on lb curl -s -m 5 -w '\n' --interface 127.0.0.$i 10.0.2.1:8500/v1/kv/a
    done >"$scratch"/agents$first
    kill "$(<"$scratch"/haproxy.pid)"
    while on lb ss -Hltn | grep -q 8500; do sleep 0.1; done
done
paste -d ' ' "$scratch"/agents1 "$scratch"/agents2 | sort -u
