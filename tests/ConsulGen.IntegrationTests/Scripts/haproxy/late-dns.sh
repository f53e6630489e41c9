# shellcheck shell=bash
# HaproxyConsumerTests runs this script, and sets SERVER_NAME.
: "${scratch:?}" # from an earlier script in the same shell
machine lb 10.0.2.1; machine s1 10.0.0.1
on s1 python3 "$scratch"/agent.py 10.0.0.1 '"10.0.0.1:8300"' >/dev/null 2>&1 &
on lb unshare --mount bash -c 'mount --bind $0/resolv.conf /etc/resolv.conf &&
    exec haproxy -db -f $0/haproxy.cfg' "$scratch" >"$scratch"/log 2>&1 &
for _ in {1..100}; do ! grep -qs 'could not resolve' "$scratch"/log || break; sleep 0.1; done
on lb dnsmasq -k --no-resolv --no-hosts --user=root --address="/$SERVER_NAME/10.0.0.1" >/dev/null 2>&1 &
ask() { exec 3<>/dev/tcp/10.0.2.1/8500 && printf 'GET /v1/kv/a HTTP/1.0\r\n\r\n' >&3 && tail -n 1 <&3; }
export -f ask
for _ in {1..100}; do [[ $(on lb timeout 5 bash -c ask 2>/dev/null) != 10.0.0.1 ]] ||
    { echo found; break; }; sleep 0.2; done
