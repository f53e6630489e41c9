# shellcheck shell=bash source=common.sh
# Backups are listed, tried and restored: into the running cluster, and into new machines with other addresses.
. "${BASH_SOURCE[0]%/*}/common.sh"

back_up() { # prints the name for `restore`
    local server
    server=$(leader web1) && on "$server" systemctl start consul-backup
    echo "$server:$(on "$server" 'ls /var/backups/consul/*.snap | tail -n 1')"
}

change 'first start' 's|keep: 4,|keep: 4, after: [cp, "${file}", /srv/offsite.snap],|'
write_key precious
backup=$(back_up)
on "${backup%%:*}" 'cat /srv/offsite.snap' >"$HOME/offsite.snap"

title 'list and check'
succeeds launch restore --list
says "$backup" '(deployed)'
cat "$output"
succeeds launch restore "$backup" --check
says 'is from dc1 of prod' '5 nodes' 'has restored the snapshot'
cat "$output"
succeeds launch restore offsite.snap --check
head -c 2000 "$HOME/offsite.snap" >"$HOME/cut.snap"
fails 'is damaged' launch restore cut.snap --yes --accept data-lost
api web1 'kv/consulgen?recurse' -X DELETE >/dev/null
fails "doesn't say which cluster" launch restore "$(back_up)" --yes --accept data-lost
says 'Nothing was changed'

title 'a bad change is undone, after the management token and an agent token were replaced'
old_tokens=("$(<"$HOME/secrets/management.token")" "$(show_secret dc1.web1.agent)")
rotate --rotate dc1.web1.agent
rotate --rotate management.token
succeeds launch apply --yes
rotate --drop-previous management.token
rotate --drop-previous dc1.web1.agent
succeeds launch apply --yes
write_key bad
[[ $(api web1 kv/precious -X DELETE) == true ]]
fails 'add --accept data-lost' launch restore "$backup" --yes
succeeds answer y launch restore "$backup"
cat "$output"
says before-restore 'are valid again' 'Restart other programs'
check_promise
have_keys precious server1 server2 server3
for token in "${old_tokens[@]}"; do
    [[ $(on web1 'curl -s -H @- 127.0.0.1:8500/v1/acl/token/self' <<<"X-Consul-Token: $token") == *'ACL not found'* ]]
done

title 'all servers are gone with their disks, and new ones have other addresses'
for server in server1 server2 server3; do crash $server; done
edit 's/server\([123]\): { address: 10.0.0./new\1: { address: 10.0.5./'
prepare
succeeds launch restore offsite.snap --yes --accept data-lost
cat "$output"
check_promise
have_keys precious new1 new2 new3
on web1 'dig +short -p 8600 @127.0.0.1 web.service.consul' | sort | xargs | grep -x '10.0.1.1 10.0.1.2'
[[ $(on web1 'ip rule') == *'to 10.0.0.1 '*prohibit* ]]
succeeds launch apply --check
