# shellcheck shell=bash source=common.sh
# The preset `spring` and its guide, with the stand-in ../spring.py. No call fails in reboots, or without a leader.
# It starts with spring.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/integrations/spring.md
stand_in=${BASH_SOURCE[0]%/*}/../spring.py
exec </dev/null
PATH=$HOME/consul/$(consul_version):$PATH

install_app() { # HOST NAME [OPTION OF THE STAND-IN]
    local unit=/etc/systemd/system/$2.service
    on "$1" 'install -m 644 /dev/stdin /srv/spring.py' <"$stand_in"
    printf '%s\n' '[Service]' 'User=nobody' "ExecStart=python3 /srv/spring.py $2 prod $(<"$LAB/run/$1.address") ${3-}" \
        '[Install]' 'WantedBy=multi-user.target' | on "$1" "cat >$unit"
    print_block ini 1 | sed "s/shop/$2/" | on "$1" "mkdir $unit.d && cat >$unit.d/consul.conf"
    on "$1" "systemctl enable --quiet --now $2"
}

ask_app() { curl -sS -m 40 "$1:8080/$2"; } # HOST PATH
has_settings() { [[ $(ask_app "$1" settings) == '{"color": "red", "limit": "100"}' ]]; } # HOST
has_healthy() { [[ $(api server1 "health/service/$1?passing" | jq length) == "$2" ]]; } # SERVICE NUMBER

run_installer() { # HOST SUBCOMMAND
    tar -C "$HOME/bundles/prod" -c install.sh "hosts/dc1/$1" | on "$1" 'tar -x'
    on "$1" "bash install.sh $2 hosts/dc1/$1"
}

start_calls() {
    while sleep 0.2; do ask_app front1 call/shop 2>&1 || :; done >"$HOME/calls" &
    caller=$!
}

check_calls() {
    kill "$caller"
    sort "$HOME/calls" | uniq -c
    [[ $(sort -u "$HOME/calls") == '"ok"' ]]
}

title 'first start'
prepare
cd "$HOME" # A deployment replaces the bundle's directory.
succeeds apply
install_app shop1 shop
install_app shop2 shop --heartbeat
install_app front1 front
eventually has_healthy shop 2
eventually has_healthy front 1
has_settings shop1
[[ $(ask_app front1 read/front) == '{"title": "Shop"}' ]]
[[ $(ask_app front1 read/shop) == '{}' && $(ask_app front1 read/shop,prod) == '{}' ]]
succeeds consulgen exec "$INVENTORY" -- consul catalog nodes -service shop
says shop1 shop2
for host in shop1 shop2; do # The firmware starts a machine again.
    while power_off "$host" && sleep 3; do boot "$host"; done &
done

title 'both providers reboot'
start_calls
succeeds launch restart --reboot --yes --limit shop1,shop2
cat "$output"
says 'The drain takes 40 s' query-passing '2 hosts rebooted'
check_calls
# shop2 has a new ID, and has deregistered the old one.
[[ $(api server1 health/service/shop | jq length) == 2 ]]
has_healthy shop 2
has_settings shop2

title 'a minute without a leader'
start_calls
for host in server2 server3; do on "$host" 'systemctl stop consul'; done
sleep 70
check_calls
[[ $(ask_app shop1 actuator/health) == '"ok"' ]]
fails 'leader' launch status
[[ $(run_installer shop1 ping) == *'gets no answer from the servers'* ]]

title 'a provider boots without a leader'
on shop1 'systemctl reboot' || :
sleep 10
eventually on shop1 'systemctl is-active consul'
sleep 30
fails 'Failed to connect' ask_app shop1 settings
for host in server2 server3; do on "$host" 'systemctl start consul'; done
eventually has_settings shop1
eventually has_healthy shop 2
eventually launch status

title 'a heartbeat from before the reboot does not count'
api shop1 agent/service/register -X PUT -d '{"Name": "invoices", "Check": {"TTL": "40s"}}'
api shop1 agent/check/register -X PUT -d '{"Name": "nightly", "TTL": "25h"}'
api shop1 agent/check/pass/nightly -X PUT
api shop1 agent/check/pass/service:invoices -X PUT
options=(--reboot --yes --limit shop1 --drain 0 --timeout 30)
fails 'shop1 has had no heartbeat for service:invoices since its boot' launch restart "${options[@]}"
api shop1 agent/check/pass/service:invoices -X PUT
succeeds launch restart "${options[@]}"
says "nightly on shop1 wasn't checked"
api shop1 agent/service/deregister/invoices -X PUT

title 'a reboot that fails, or never comes, leaves no drop-in'
stops_gracefully() { [[ $(on front1 'systemctl show -p KillSignal --value consul') == 15 ]]; }
before=$(processes front1)
on front1 'systemctl mask --quiet --runtime reboot.target'
fails 'systemctl reboot has failed' launch restart --reboot --yes --limit front1 --drain 0
stops_gracefully
run_installer front1 halt
[[ $(on front1 'systemctl show -p KillSignal --value consul') == 9 ]]
WITHIN=130 eventually stops_gracefully
[[ $(processes front1) == "$before" ]]
succeeds launch restart --yes --limit front1 --drain 0

title 'a new port for the API, by the steps of the plan'
cp "$INVENTORY" "$HOME/old.yml"
edit 's/^ *front1: { address: 10.0.2.1/&, agent: { ports: { http: 8510 } }/'
succeeds consulgen plan "$HOME/old.yml" "$INVENTORY"
says 'Stop front on front1' 'Start front on front1'
on front1 'systemctl stop front'
eventually has_healthy front 0
succeeds apply --limit front1
on front1 'systemctl start front'
eventually has_healthy front 1
[[ $(ask_app front1 call/shop) == '"ok"' ]]
title 'done'
