# shellcheck shell=bash
# LiveFailureTests runs this script.
{ prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
url=http://10.0.2.1:8500/v1/kv/watched
curl -sf -m 5 --retry 30 --retry-delay 1 --retry-all-errors -X PUT "$url" -d x >/dev/null
index=$(curl -s "$url" | grep -o '"ModifyIndex":[0-9]*')
# All connections of this machine go to one server.
server=$(curl -s http://10.0.2.1:8500/v1/agent/self | grep -oP '"NodeName": *"\K\w+' | sort -u)
wait_for_change() {
    curl -s -o /dev/null -w '%{http_code}\n' "$url?wait=9m&index=${index#*:}" >>~/answers || :
}
for _ in {1..30}; do wait_for_change & done
# Health checks use connections too. Take those that they occupied at that moment.
for _ in {1..10}; do sleep 0.7; wait_for_change & done
sleep 3
# The server has its 20 connections. The load balancer doesn't take it for dead.
echo "at the limit: $(for _ in {1..9}; do curl -s -m 5 -o /dev/null -w '%{http_code}\n' "$url" || :; done |
    sort -u | xargs)"
before=$(wc -l <~/answers)
unplug "$server"
for _ in {1..40}; do
    noticed=$(($(wc -l <~/answers) - before))
    ((noticed < 10)) || break
    sleep 1
done
sleep 2
echo "noticed by $(($(wc -l <~/answers) - before))"
