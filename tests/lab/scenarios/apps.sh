# shellcheck shell=bash source=common.sh
# The presets, with the real programs. It starts with apps.yml, in which two agents have only HTTPS.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=programs.sh
. "${BASH_SOURCE[0]%/*}/programs.sh"

install_programs server1 10.0.0.1 nomad traefik
install_programs app1 10.0.1.1 nomad vault
install_programs app2 10.0.1.2 nomad vault
PENDING=nomad-workloads change 'first start'
says 'Pending: Start nomad-server in dc1' 'Pending: Start or restart vault on app1, app2'

title 'the programs start'
for app in nomad-server vault patroni; do start_app app1 $app; done
start_app app2 nomad-server && start_app app2 vault && start_app server1 nomad-client && start_app server1 traefik
eventually get app1:8200/v1/sys/seal-status
initialize_vault app1
unseal app1
eventually get app1:8200/v1/sys/health
eventually unseal app2
eventually get app1:8008/primary
start_app app2 patroni
eventually get app2:8008/replica
eventually is_registered vault
eventually is_registered main
eventually get app1:4646/.well-known/jwks.json

change 'workload identity'
says 'created auth-method nomad-workloads'
never_says Pending
succeeds run_job
eventually is_routed
api app1 'acl/tokens?authmethod=nomad-workloads' | grep -q '"ServiceName":"web"'
succeeds stop_job
eventually eval '! is_registered web'

title 'every agent restarts'
sql app1 'create table writes (n int)'
sessions() {
    for key in vault/core/lock service/main/leader; do api app1 "kv/$key" | grep -oP '"Session":"[^"]+'; done
}
before=$(sessions)
ask vault get app1:8200/v1/sys/health
askers=($!)
ask patroni sql app1 'insert into writes values (1)'
askers+=($!)
edit 's/^agent: {/& disable_coordinates: true,/'
during 'every agent restarts' deploy
[[ $(grep -c 'consul restarted' "$LAB/run/event") == 3 ]]
grep 'app1 leads Vault' "$LAB/run/event"
[[ $(sessions) == "$before" ]]
get app1:8200/v1/sys/health >/dev/null
sql app1 'insert into writes values (2)'
is_replicated() { [[ $(sql app2 'select max(n) from writes') == 2 ]]; }
eventually is_replicated

title "Patroni's token rotates"
rotate --rotate app-patroni
succeeds deploy
says 'Pending: Reload patroni on app1, app2'
for host in app1 app2; do on $host 'systemctl kill --kill-whom main -s HUP patroni'; done
rotate --drop-previous app-patroni
during 'the old token is deleted' eval 'deploy && sleep 45'
[[ $(sessions) == "$before" ]]
get app1:8008/primary >/dev/null

title "the guide's commands drain each program before a reboot"
for host in server1 app1 app2; do
    while power_off "$host"; do boot "$host"; done & # the firmware
done
while sleep 2; do for host in app1 app2; do unseal $host 2>/dev/null || :; done; done & # Vault's operator
reboot_with() { # APPLICATION HOST
    local commands guide=${BASH_SOURCE[0]%/*}/../../../docs/restart.md
    mapfile -t commands < <(grep "^| $1 | \`" "$guide" | grep -oP "\| \`\K[^\`]+")
    succeeds launch restart --reboot --yes --limit "$2" --after "${commands[1]}" --handover "${commands[0]}"
}

resolves() { [[ $(on server1 "dig +short +time=1 +tries=1 -p 8600 @127.0.0.1 $1.service.consul") == 10.* ]]; } # NAME

hand_over() { # APPLICATION HOST NAME: DNS has the name again long before the host is back
    kill "${askers[@]}"
    rm "$LAB"/run/*.answers
    ask "$3" resolves "$3"
    askers=($!)
    eventually test -s "$LAB/run/$3.answers"
    during "a reboot with the leader of $1" reboot_with "$1" "$2" | tee "$HOME/gap"
    says "$2 leads $1"
    awk '{ exit $(NF - 1) >= 15 }' "$HOME/gap"
}

hand_over Patroni app1 primary.main
get app2:8008/primary >/dev/null
get app1:8008/replica >/dev/null
[[ $(sql app2 'select max(n) from writes') == 2 ]]

eventually eval 'get app1:8200/v1/sys/health || get app2:8200/v1/sys/health'
if get app1:8200/v1/sys/health &>/dev/null; then active=app1 standby=app2; else active=app2 standby=app1; fi
hand_over Vault "$active" active.vault
get "$standby:8200/v1/sys/health" -o /dev/null
get "$active:8200/v1/sys/health?standbyok=true" -o /dev/null

succeeds run_job
eventually is_routed
reboot_with 'Nomad client' server1
get app1:4646/v1/nodes | python3 -c 'import json, sys
[node] = json.load(sys.stdin)
assert (node["SchedulingEligibility"], node["LastDrain"]["Status"]) == ("eligible", "complete"), node'
eventually is_routed
title 'done'
