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
boot_after_shutdown server1 app1 app2
while sleep 2; do for host in app1 app2; do unseal $host 2>/dev/null || :; done; done & # Vault's operator

restart_while() { # CLIENT APPLICATION HOSTS [OPTION...]: the client works again long before a host is back
    kill "${askers[@]}"
    rm "$LAB"/run/*.answers
    ask "$1" "$1"
    askers=($!)
    eventually test -s "$LAB/run/$1.answers"
    during "a restart of $2" succeeds restart_with "${@:2}" | tee "$HOME/gap"
    awk '{ exit $(NF - 1) >= 15 }' "$HOME/gap"
}

look_up() { on server1 "dig +short +time=1 +tries=1 -p 8600 @127.0.0.1 $1.service.consul" | grep -m 1 '^10\.'; } # NAME

find_primary() { look_up primary.main; }

restart_while find_primary Patroni app1,app2 --reboot
says 'app1 leads Patroni'
is_replicated
for host in app2 app1; do on $host systemctl disable --quiet --now patroni; done

ask_vault() { get -H "X-Vault-Token: $(<"$HOME/root.token")" "$(look_up active.vault):8200/v1/$1" "${@:2}"; } # PATH

write_secret() {
    local name
    name=$(date +%s%N)
    ask_vault "cubbyhole/$name" -d '{"a": "b"}' && echo "$name" >>"$HOME/written"
}

restart_while write_secret Vault app1,app2 --reboot
says 'leads Vault'
sort "$HOME/written" >"$HOME/expected"
ask_vault 'cubbyhole?list=true' | grep -oE '[0-9]{19}' | sort >"$HOME/stored"
[[ ! $(comm -23 "$HOME/expected" "$HOME/stored") ]]
for host in app1 app2; do get "$host:8200/v1/sys/health?standbyok=true" -o /dev/null; done

title 'a job moves between two Nomad clients'
apps='nomad-client: { user: nomad }, nomad-server: null, vault: null, patroni: null'
edit "/^        app2:/a\\        worker1: { address: 10.0.2.1, apps: { $apps } }"
prepare
install_programs worker1 10.0.2.1 nomad
succeeds apply
start_app worker1 nomad-client
eventually on worker1 'nomad node status -self -short | grep ready'
INSTANCES=2 succeeds run_job
restart_while is_routed 'Nomad client' server1,worker1
succeeds restart_with 'Nomad client' server1 --reboot
get app1:4646/v1/nodes | python3 -c 'import json, sys
states = [(node["SchedulingEligibility"], node["LastDrain"]["Status"]) for node in json.load(sys.stdin)]
assert states == [("eligible", "complete")] * 2, states'
eventually is_routed
title 'done'
