# shellcheck shell=bash
# FirewallConsumerTests runs this script, and sets LOAD_RULES.
set -e
ip link set lo up
unshare --net sleep infinity & there=$!
until [[ $(readlink /proc/$there/ns/net) != "$(readlink /proc/self/ns/net)" ]]; do sleep 0.02; done
ip link add guard type veth peer name other netns $there
ip link set guard up
ip addr add 10.255.0.1/32 dev guard
ip route add default dev guard
in_there() { nsenter --net=/proc/$there/ns/net "$@"; }
in_there ip link set other up
in_there ip addr add "$1/32" dev other
in_there ip route add default dev other
eval "$LOAD_RULES"
read -ra ports <<<"$4"
python3 "$3" serve "${ports[@]}" >/dev/null &
in_there python3 "$3" ask "${ports[@]}"
