# shellcheck shell=bash source=common.sh
# Two of three servers are lost and come back, and then all data is lost. CI runs it.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'first start'
fails 'nothing to recover' launch recover
first=$(leader web1)
mapfile -t followers < <(printf '%s\n' server1 server2 server3 | grep -vx "$first")
survivor=${followers[0]} lost=("$first" "${followers[1]}")
write_key precious

title 'two servers are lost, with a write and a snapshot that the survivor lacks'
eventually has_key "$survivor" precious
unplug "$survivor"
[[ $(api "$first" kv/doomed -X PUT -d x) == true ]]
api "$first" snapshot -o /dev/null
for server in "${lost[@]}"; do crash "$server"; done
plug "$survivor"
names=$(printf '%s\n' "${lost[@]}" | sort | paste -sd ,)
eventually fails "add --lost $names" launch recover
says 'has data up to term' 'is unreachable' 'Nothing was changed'
fails 'add --accept data-lost' launch recover --lost "$names" --yes
started=$SECONDS
succeeds answer y launch recover --lost "$names"
eventually write_key after
echo "a client writes again after $((SECONDS - started)) s"
cat "$output"
fails 'nothing to recover' launch recover

title 'the survivor reboots, and the lost servers come back with their disks'
crash "$survivor"
for server in "$survivor" "${lost[@]}"; do start "$server"; done
eventually has_key "$first" doomed
sleep 30 # Clients try failed members again in this time.
eventually write_key fenced
has_key "$survivor" fenced
[[ $(api "$survivor" status/peers) != *,* ]]
succeeds launch apply --yes
check_promise
have_keys 'after fenced precious' server1 server2 server3

title 'all data is lost, and the servers start empty by themselves'
on "$(leader web1)" systemctl start consul-backup
for server in server1 server2 server3; do
    crash $server
    rm -r "$LAB/$server"/opt/consul/*
done
for server in server1 server2 server3; do start $server; done
leader server1 >/dev/null
fails 'consulgen restore' launch apply --yes
started=$SECONDS
(until has_key web1 precious && write_key restored; do sleep 1; done &>/dev/null &&
    echo "a client has the data and writes again after $((SECONDS - started)) s") &
succeeds launch restore --yes --accept data-lost
cat "$output"
check_promise
have_keys 'after fenced precious restored' server1 server2 server3
on web1 'dig +short -p 8600 @127.0.0.1 web.service.consul' | sort | xargs | grep -x '10.0.1.1 10.0.1.2'
