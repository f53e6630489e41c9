# shellcheck shell=bash source=common.sh disable=SC2016 # hosts expand their commands
# runit runs the agents, and the inventory names its commands.
. "${BASH_SOURCE[0]%/*}/common.sh"

commands='start: [sv, start, /srv/runit/consul], stop: [sv, stop, /srv/runit/consul], log: [cat, /srv/consul.log]'
edit '/^\(firewall\|backup\)/d' '/web2:/d' '/^config_entries/,+1d' \
    "s|^consul: { |&service_manager: { $commands, pid: [cat, /srv/runit/consul/supervise/pid] }, |"
prepare
hosts=(server1 server2 server3 web1)
for host in "${hosts[@]}"; do
    on "$host" 'install -D /dev/stdin /srv/runit/consul/run && touch /srv/runit/consul/down' <<'END'
#!/bin/sh
! grep -qs poison /etc/consul.d/consul.hcl || exit 1
exec chpst -u consul /usr/local/bin/consul agent -config-dir /etc/consul.d >>/srv/consul.log 2>&1
END
    on "$host" 'systemd-run --quiet runsvdir /srv/runit'
done
change 'first start'
processes "${hosts[@]}" >"$HOME/before"
start_writer web1

change 'a reload' 's/rack: a/rack: b/'
processes "${hosts[@]}" | cmp - "$HOME/before"

change 'a rolling restart' 's/^agent:/&\n  disable_coordinates: true/'
[[ ! $(processes "${hosts[@]}" | grep -Fxf "$HOME/before" || true) ]]

title 'an agent that does not start gets its old files back'
cp "$INVENTORY" "$HOME/good.yml"
edit 's/^agent:/&\n  alt_domain: poison/'
fails 'the old files are back' deploy
cp "$HOME/good.yml" "$INVENTORY"
succeeds deploy
check_writes server1

title 'a wrong pid command is no stopped server'
edit 's|supervise/pid|supervise/nothing|'
fails "service_manager.pid\` doesn't print that" deploy
cp "$HOME/good.yml" "$INVENTORY"

change 'a host goes to systemd' 's/web1: { /&consul: { service_manager: systemd }, /'
on web1 'systemctl is-active --quiet consul && sv status /srv/runit/consul | grep -q ^down'
title 'done'
