# shellcheck shell=bash
# NamesConsumerTests runs this script.
start() { "$2" agent -dev >/dev/null 2>&1 & agent=$!; }
look_up() { dig +short +time=1 +tries=1 @127.0.0.1 consul.service.consul | grep -q ^127; }
start "$@"
for _ in {1..60}; do ! look_up || break; sleep 0.5; done
kill $agent
SECONDS=0
while ((SECONDS < 100)); do look_up; sleep 1; done
start "$@"
SECONDS=0
until look_up || ((SECONDS > 150)); do sleep 1; done
echo $SECONDS
