# shellcheck shell=bash source=common.sh
# A restore under the real Vault, Patroni and Nomad, by the steps that it prints. It starts with apps.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=programs.sh
. "${BASH_SOURCE[0]%/*}/programs.sh"

vault_call() { get "app1:8200/v1/$1" -H "X-Vault-Token: $(<"$HOME/root.token")" "${@:2}"; } # PATH [OPTIONS OF curl]
has_row() { [[ $(sql "$1" 'select max(n) from writes') == "$2" ]]; }
is_in_catalog() { api app1 health/service/web | grep -q '"Service"'; }

PATH=$HOME/consul/$(sed -n 's/^version=//p' hosts/dc1/app1/install.conf):$PATH
edit 's/, traefik: {}//' 's|^deploy: {|& ansible_inventory: ~/hosts.ini,|'
install_programs server1 10.0.0.1 nomad
install_programs app1 10.0.1.1 nomad vault
install_programs app2 10.0.1.2 nomad vault
PENDING=nomad-workloads change 'first start'

title 'the programs start'
for app in nomad-server vault patroni; do start_app app1 $app; done
start_app app2 nomad-server && start_app server1 nomad-client
eventually get app1:8200/v1/sys/seal-status
initialize_vault app1
unseal app1
eventually vault_call sys/mounts/secret -X POST -d '{"type": "kv"}'
vault_call secret/old -X POST -d '{"value": "before the backup"}'
eventually get app1:8008/primary
start_app app2 patroni
eventually get app2:8008/replica
sql app1 'create table writes (n int); insert into writes values (1)'
eventually get app1:4646/.well-known/jwks.json
succeeds deploy

title 'after a backup, Vault gets a new key, Patroni switches over, and a job starts'
back_up() { api app1 snapshot >"$HOME/backup.snap"; }
eventually back_up
eventually vault_call sys/rotate -X POST
eventually has_row app2 1
eventually get app1:8008/switchover -m 40 -d '{"leader": "app1", "candidate": "app2"}'
eventually sql app2 'insert into writes values (2)'
succeeds run_job
eventually is_in_catalog

title 'restore refuses, and prints the steps'
fails 'Patroni at service/main/ runs' launch restore "$HOME/backup.snap" --yes --accept data-lost
says 'Vault at vault/ runs' 'Now it is app2' 'Stop Vault on app1, app2' 'Stop Patroni on app1, app2'
on app1 'systemctl stop vault patroni'
on app2 'systemctl stop patroni'
eventually eval "! api app1 'kv/service/main/members/?keys'"
succeeds launch restore "$HOME/backup.snap" --yes --accept data-lost
says 'nomad alloc stop' 'Start Vault on app1, app2' 'Start Patroni on the primary'
succeeds env -C "$HOME" bash -c "$(grep -oP 'takes over: \K.*' "$output" | tail -n 1)"
on app1 'systemctl start vault'
on app2 'systemctl start patroni'
eventually get app2:8008/primary
on app1 'systemctl start patroni'
eventually unseal app1
for allocation in $(nomad alloc status -address http://10.0.1.1:4646 -t '{{range .}}{{.ID}} {{end}}'); do
    nomad alloc stop -address http://10.0.1.1:4646 -detach "$allocation"
done

title 'nothing is lost'
has_old_secret() { vault_call secret/old | grep 'before the backup'; } # A standby answers with a redirect.
eventually has_old_secret
has_row app2 2
eventually has_row app1 2
eventually is_in_catalog
