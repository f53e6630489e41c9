# shellcheck shell=bash
# HaproxyConsumerTests runs this script, and sets WAITING.
: "${scratch:?}" # from an earlier script in the same shell
machine lb 10.0.2.1
for i in 1 2 3; do
    machine s$i 10.0.0.$i
    on s$i python3 "$scratch"/agent.py 10.0.0.$i '"10.0.0.1:8300"' >/dev/null 2>&1 &
done
on lb haproxy -db -f "$scratch"/haproxy.cfg >/dev/null 2>&1 &
ask() { on lb curl -s -m 2 http://10.0.2.1:8500/v1/kv/a; }
for i in {1..100}; do [[ $(ask; ask; ask; ask; ask; ask) != *10.0.0.3* ]] || break; sleep 0.2; done
for ((i = 0; i < WAITING; i++)); do on lb curl -s http://10.0.2.1:8500/wait >/dev/null 2>&1 & done
sleep 3
on s3 fuser -s -k 8500/tcp
while on s3 fuser -s 8500/tcp; do sleep 0.1; done
for i in {1..20}; do
    on lb curl -s -m 9 -o /dev/null -w '%{http_code} %{time_total}\n' http://10.0.2.1:8500/v1/kv/a
done | awk '$1 != 200 { lost++ } $2 > 2 { slow++ } END { print lost + 0, slow + 0 }'
