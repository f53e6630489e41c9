# shellcheck shell=bash source=common.sh
# Each host has a neighbor, which writes to /data and resolves a name all the time. The cluster gets another user, a log
# and another data directory, and is destroyed. The neighbor must notice nothing. It starts with neighbors.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
hosts=(server1 server2 server3 web1 web2)
export SHARED_DIRECTORIES=/data/logs

start_neighbor() { # HOST
    on "$1" 'mkdir -p /data/{logs/shop,mysql} /run/shop && touch /data/mysql/ibdata /run/shop/shop.pid
        chown -R www-data: /data/logs /data/mysql /run/shop && chmod 750 /data/mysql
        printf "server:\n local-data: \"db.example.org A 10.9.9.9\"\n" >/etc/unbound/unbound.conf.d/site.conf
        install -d -o unbound /var/lib/unbound && systemctl enable --now unbound' &>"$output"
    # The resolver restarts when our file comes or goes. Like any client, the neighbor repeats a query once.
    on "$1" 'cat >/usr/local/bin/neighbor' <<'END'
while sleep 0.5; do
    for path in /data/logs/shop.log /data/logs/shop/access.log /data/mysql/ibdata /run/shop/shop.pid; do
        date >>"$path" || echo "can't write $path"
    done
    getent hosts db.example.org. >/dev/null || { sleep 3 && getent hosts db.example.org. >/dev/null; } || echo 'no name'
done >/tmp/neighbor-failures 2>&1
END
    on "$1" 'systemd-run --quiet --unit neighbor --uid www-data sh /usr/local/bin/neighbor'
    eventually on "$1" 'test -e /data/logs/shop/access.log'
}

describe_neighbors() {
    local host
    for host in "${hosts[@]}"; do
        on "$host" 'systemctl is-active neighbor && cat /tmp/neighbor-failures
            stat -c "%n %U:%G %a" /data /data/{logs,mysql} /data/logs/shop{,.log,/access.log} /data/mysql/* /run/shop'
    done
    on web1 'firewall-cmd --list-ports && iptables -S | grep NEIGHBOR'
    on web2 'ufw show added | grep -v consulgen'
}

describe_rules() { on web1 'firewall-cmd --list-all-policies | sort' && on web2 'ufw show added | sort'; }

check_neighbors() { describe_neighbors | diff "$HOME/neighbors" -; }

check_dependents() { for host in server1 server2 server3 web1; do on $host 'systemctl is-active -q dependent'; done; }

check_owner() { # USER PATH...: on each host, the agent and all these files have this user
    local host
    for host in "${hosts[@]}"; do
        on "$host" "pgrep -x -u $1 consul && find ${*:2} ! -user $1 >/tmp/found && ! grep . /tmp/found" >"$output"
    done
}

is_refused() { # SED EXPRESSION, TEXT...: and no agent restarts
    local before
    before=$(processes "${hosts[@]}")
    cp "$INVENTORY" "$HOME/good.yml"
    edit "$1"
    fails 'Nothing was changed' deploy
    says "${@:2}"
    cp "$HOME/good.yml" "$INVENTORY"
    [[ $(processes "${hosts[@]}") == "$before" ]]
}

for host in "${hosts[@]}"; do start_neighbor "$host"; done
# These rules exist only at run time. The rule of ufw is one that Consul needs too.
on web1 'firewall-cmd --add-port 3306/tcp && iptables -N NEIGHBOR' >"$output"
on web2 'ufw allow 22/tcp && ufw allow from 10.0.1.1 to any port 8301 proto tcp && ufw --force enable' >"$output"
describe_neighbors >"$HOME/neighbors"

change 'the cluster starts as root'
write_key before
printf '%s\n' '[Unit]' 'Requires=consul.service' '[Service]' 'ExecStart=/bin/sleep infinity' >"$HOME/dependent"
for host in server1 server2 server3 web1; do
    on $host 'cat >/etc/systemd/system/dependent.service && systemctl start dependent' <"$HOME/dependent"
done
change 'root uses the directory of logs as it is' \
    's|^agent: {|& log_file: /data/logs/consul.log, log_rotate_max_files: 3,|'
check_neighbors

title 'the user consul can use no directory of the neighbor'
is_refused 's/user: root/user: consul/' 'it belongs to the user www-data' /data/logs/consul
is_refused 's|^agent: {|& pid_file: /run/shop/consul.pid,|' 'delete it when the agent stops'
change 'a subdirectory for the log' 's|/data/logs/consul.log|/data/logs/consul/consul.log|'

title 'a new user is rolled back'
cp "$INVENTORY" "$HOME/good.yml"
edit 's/user: root/user: consul/' 's|^agent: {|& addresses: { dns: 127.0.0.1 10.9.9.9 },|'
fails 'the old files are back' deploy
check_owner root /opt/consul /data/logs/consul
check_dependents
cp "$HOME/good.yml" "$INVENTORY"

change 'the user consul' 's/user: root/user: consul/'
check_owner consul /opt/consul /data/logs/consul
check_neighbors

title 'the data directory of the neighbor is refused'
is_refused 's|/opt/consul|/data/mysql|' /data/mysql/consul
is_refused 's|/opt/consul|/data/mysql/consul|' "can't enter /data/mysql"

title 'another user and data directory at once are rolled back'
cp "$INVENTORY" "$HOME/good.yml"
edit 's/user: consul/user: agent/' 's|/opt/consul|/data/consul, addresses: { dns: 127.0.0.1 10.9.9.9 }|'
fails 'the old files are back' deploy
check_owner consul /opt/consul /data/logs/consul
cp "$HOME/good.yml" "$INVENTORY"

change 'another data directory' 's|/opt/consul|/data/consul|'
check_owner consul /data/consul
check_dependents
title 'another unit is rolled back'
cp "$INVENTORY" "$HOME/good.yml"
rules=$(describe_rules)
edit 's/user: consul/&, unit: consul-agent/' 's|^agent: {|& addresses: { dns: 127.0.0.1 10.9.9.9 },|'
for host in web1 web2; do fails 'the old files are back' deploy --limit $host; done
[[ $(describe_rules) == "$rules" ]]
cp "$HOME/good.yml" "$INVENTORY"

change 'another user, group and unit' 's/user: consul/user: agent, group: agents, unit: consul-agent/'
check_owner agent /data/consul /data/logs/consul
on web1 '! firewall-cmd --list-all-policies | grep -o "priority=\"[-0-9]*\"" | sort -u | sed 1d | grep .'
has_key server1 before
on server1 'systemctl start consul-agent-backup'
succeeds deploy
changed_nothing

title 'destroy'
succeeds launch destroy --confirm prod
on web1 '! firewall-cmd --list-all-policies | grep 8301'
on web2 '! ufw show added | grep consulgen'
sleep 4
check_neighbors
title 'done'
