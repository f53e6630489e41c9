# shellcheck shell=bash source=common.sh
# `consulgen restart`, while users write and look up services. It starts with restart.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
hosts=(server1 server2 server3 web1 web2 shop1 shop2)

list_boots() { for host; do on "$host" 'cat /proc/sys/kernel/random/boot_id'; done; }

list_in_maintenance() {
    api server1 health/state/critical | python3 -c 'import json, sys
print(*(check["Node"] for check in json.load(sys.stdin) if check["CheckID"] == "_node_maintenance"))'
}

title 'first start'
prepare
succeeds launch apply --yes --new-cluster
for host in "${hosts[@]}"; do # The firmware starts a machine again, unless it has a file HOST.broken.
    while power_off "$host" && sleep 5; do
        while [[ -e $HOME/$host.broken ]]; do sleep 1; done
        boot "$host"
    done &
done

title 'reboot all machines'
# On Consul 1.7, the token of a client isn't enough for `consul maint`.
[[ $(consul_version) == 1.7.* ]] || sed -i 's|^web2 .*|& ansible_python_interpreter=/missing|' "$HOME/hosts.ini"
list_boots "${hosts[@]}" >"$HOME/boots"
python3 "${BASH_SOURCE[0]%/*}/../users.py" "$HOME/secrets/management.token" web,shop 10.0.{1,2}.{1,2} >"$HOME/users" &
users=$!
succeeds launch restart --reboot --yes --drain 2 --before 'echo "{{ before }}" >>/hooks' --after 'echo after >>/hooks'
cat "$output"
kill "$users"
wait "$users" || { cat "$HOME/users" && false; }
cat "$HOME/users"
[[ ! $(list_boots "${hosts[@]}" | grep -Ff "$HOME/boots" || :) && ! $(list_in_maintenance) ]]
for host in "${hosts[@]}"; do [[ $(on "$host" 'cat /hooks') == $'{{ before }}\nafter' ]]; done

title 'it refuses while a server is down'
on server3 'systemctl stop consul'
fails 'Nothing restarts while a server is down' launch restart --yes --limit web1
on server3 'systemctl start consul'
eventually launch status

title 'a host does not come back, and another one is in maintenance already'
api shop2 'agent/maintenance?enable=true&reason=disk' -X PUT
for host in web1 shop2; do on "$host" 'touch /selected'; done
touch "$HOME/web1.broken"
options=(--reboot --yes --drain 0 --if 'test -e /selected')
fails "web1 didn't come back" launch restart "${options[@]}" --timeout 15
cat "$output"
fails "web1 hasn't come back" launch restart "${options[@]}"
rm "$HOME/web1.broken"
eventually test -s "$LAB/run/web1.pid"
wait_for web1
boot=$(list_boots web1)
fails 'web1 may still be in maintenance' launch status
succeeds launch restart "${options[@]}"
cat "$output"
[[ $(list_boots web1) == "$boot" && $(list_in_maintenance) == shop2 ]]

title 'the last healthy instance, a hook that fails, and a restart of the agent only'
fails 'shop has no other healthy instance' launch restart --yes --limit shop1 --timeout 5
api shop2 'agent/maintenance?enable=false' -X PUT
before=$(processes shop1)
fails 'exit code 3' launch restart --yes --limit shop1 --drain 0 --before 'echo busy >&2; exit 3'
cat "$output"
[[ $(processes shop1) == "$before" ]]
succeeds answer y bash -c 'launch restart --limit shop1 --drain 0'
[[ $(processes shop1) != "$before" && ! $(list_in_maintenance) ]]
succeeds launch status --history
cat "$output"
check_promise
title 'done'
