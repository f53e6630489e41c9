# shellcheck shell=bash source=common.sh
# Each right of each preset is needed: the program fails if a `write` becomes `read`, or if a `read` is missing.
# It starts with apps.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=programs.sh
. "${BASH_SOURCE[0]%/*}/programs.sh"

within() { # COMMAND...: succeeds before $deadline
    until "$@" &>/dev/null; do ((SECONDS < deadline)) && sleep 1 || return; done
}

reset() { # HOST APP DIRECTORY: stops the app, and deletes its data
    on "$1" "systemctl stop $2 2>/dev/null; find $3 -mindepth 1 -delete"
    forget "$1" "${2/patroni/main}" >/dev/null
}

forget() { # HOST NAME: removes the services that a program has left behind
    local id
    for id in $(api "$1" agent/services | grep -oP "\"ID\":\"\K_?$2[^\"]*" || true); do
        api "$1" "agent/service/deregister/$id" -X PUT
    done
}

# Each of these prints what doesn't work.

try_vault() {
    on app1 'systemctl stop vault 2>/dev/null || true'
    api app1 'kv/vault/?recurse' -X DELETE >/dev/null
    reset app1 vault /srv/vault
    start_app app1 vault
    within initialize_vault app1 || { echo "Vault can't be initialized" && return; }
    unseal app1
    within get app1:8200/v1/sys/health || { echo 'no node is active' && return; }
    within is_registered vault || echo 'the catalog lacks vault'
}

try_patroni() {
    on app1 'systemctl stop patroni 2>/dev/null || true'
    api app1 'kv/service/?recurse' -X DELETE >/dev/null
    reset app1 patroni /srv/patroni
    start_app app1 patroni
    within get app1:8008/primary || { echo 'there is no primary' && return; }
    within is_registered main || echo 'the catalog lacks main'
}

try_traefik() {
    start_app server1 traefik
    within get -H 'Host: page' server1:8080/v1/status/leader || echo 'there is no route'
}

# Both stop first. Otherwise, the first new server finds the other one of the last try in the catalog.
try_nomad-server() {
    reset app1 nomad-server /srv/nomad
    reset app2 nomad-server /srv/nomad
    start_app app1 nomad-server
    start_app app2 nomad-server
    within get app1:4646/v1/jobs || echo "the servers don't find each other"
}

try_nomad-client() {
    local old
    stop_job &>/dev/null || true
    on server1 'systemctl stop nomad-client 2>/dev/null || true'
    for old in $(get app1:4646/v1/nodes | grep -oP '"ID":"\K[^"]+' || true); do
        get "app1:4646/v1/node/$old/purge" -X PUT >/dev/null
    done
    reset server1 nomad-client /srv/nomad
    start_app server1 nomad-client
    forget server1 nomad-task
    within eval 'get app1:4646/v1/nodes | grep -q "\"Status\":\"ready\""' || { echo 'no server knows it' && return; }
    run_job >/dev/null
    within is_registered web || { echo "the job's service doesn't register" && return; }
    stop_job >/dev/null
    within eval '! is_registered web' || echo 'the service stays after its job has stopped'
}

write_policies() { # APP SED-EXPRESSION
    local file name id rules
    for file in cluster/dc1/policies/app-"$1"-*.hcl; do
        name=$(basename "$file" .hcl) id=$(api app1 "acl/policy/name/$name" | grep -oP '^\{"ID":"\K[^"]+')
        rules=$(grep -v '^#' "$file" | sed -e "$2" -e 's/"/\\"/g' | tr '\n' ' ')
        api app1 "acl/policy/$id" -X PUT -d "{\"Name\": \"$name\", \"Rules\": \"$rules\"}" >/dev/null
    done
    sleep 2
}

check_rights() { # APP
    local start=$SECONDS deadline=$((SECONDS + 180)) limit resource resources problem
    local files=(cluster/dc1/policies/app-"$1"-*.hcl)
    problem=$("try_$1")
    [[ ! $problem ]] || { echo "$1 with all rights: $problem" && return 1; }
    limit=$((2 * (SECONDS - start) + 10))
    mapfile -t resources < <(grep -oP '^\w+' "${files[0]}")
    for resource in "${resources[@]}"; do
        write_policies "$1" "/^$resource .*\"read\"/d; /^$resource /s/\"write\"/\"read\"/"
        deadline=$((SECONDS + limit)) && problem=$("try_$1")
        echo "$1 with less of $resource, after at most $limit s: ${problem:-IT STILL WORKS}"
        [[ $problem ]]
    done
    write_policies "$1" ''
}

install_programs server1 10.0.0.1 nomad traefik
install_programs app1 10.0.1.1 nomad vault
install_programs app2 10.0.1.2 nomad vault
PENDING=nomad-workloads change 'first start' 's/^acl: {}/acl: { policy_ttl: 1s }/' \
    '/ports: { http: -1 }/s/, agent:.*}/ }/' '/ports: { http: -1 }/d'
api server1 agent/service/register -X PUT \
    -d '{"Name": "page", "Address": "127.0.0.1", "Port": 8500, "Tags": ["traefik.enable=true"]}'

# The client needs the auth method, which needs the servers.
(deadline=$((SECONDS + 180)) && [[ ! $(try_nomad-server) ]])
change 'workload identity'
(check_rights traefik && on server1 'systemctl stop traefik' && check_rights vault && check_rights patroni) &
others=$!
check_rights nomad-client
on server1 'systemctl stop nomad-client'
check_rights nomad-server
wait "$others"
