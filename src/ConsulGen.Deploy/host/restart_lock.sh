# --- apply --restart-when-safe: the servers of a datacenter take turns to restart, and so do its clients ---

# The lock is a key with the name of its holder, and each write is a check-and-set. It has no session, because an agent
# that leaves ends its node's sessions. The holder writes the key again while it waits. Another host takes the lock over
# when it has seen no write for LEASE_SECONDS, so the hosts' clocks needn't agree.
#
# The keys of export.conf:
#   node_name=NAME, lock=KEY, service=NAME    the agent's name, its lock, and each of its services
#   voters=NUMBER, votes=yes                  how many voters the datacenter should have, and whether the agent is one
#   check_seconds=SECONDS                     after this time, each check that fails is critical
#
# Each function that returns false sets obstacle.

readonly LEASE_SECONDS=300
readonly QUEUE_SECONDS=360    # for the lock. One run must be able to see a lease end.
readonly ELECTION_SECONDS=30  # for an answer of the servers
readonly RECOVERY_SECONDS=120 # for the restarted agent, besides check_seconds
readonly LEADER_SECONDS=10    # The leader lets the other servers go first, which saves elections.
readonly SYNC_SECONDS=5       # for an agent to update the catalog

obstacle='' reply=''         # why the agent has to wait, and the output of the last call_cluster
lock_index='' lock_holder='' # ModifyIndex and value, at the last read
holds_restart_lock=''
healthy_before='' # what passed its checks before the restart, one in each line: "the node", and its services
passing_since=''
declare -A instances_before=() # on how many nodes each service passed that an application has registered here

read_lock_token() { # The installed token can be revoked, or be older than its policy for restarts.
    local reference path
    while read -r reference path; do
        if [[ $reference == "${conf[agent_token]-none}" ]]; then
            echo "$(<"$host_dir/$path")"
            return 0
        fi
    done <<<"${conf[source]-}"
    read_installed_agent_token
}

call_cluster() { # ARGUMENT... of the command consul
    if reply=$(CONSUL_HTTP_TOKEN=$(read_lock_token) call_agent 15 "$@"); then return 0; fi
    obstacle="'consul $1 $2' fails: ${reply:-no answer}"
    if [[ $reply == *'response code: 403'* ]]; then
        obstacle+=". With 'deploy.hosts: external', 'consulgen apply' gives the agent the policy restart-${role}s"
    fi
    return 1
}

read_lock() {
    local name value
    lock_index=0
    lock_holder=''
    if ! call_cluster kv get -detailed "${export_conf[lock]}"; then
        [[ $reply == *'No key exists'* ]] || return 1
    fi
    while read -r name value; do
        case $name in
            ModifyIndex) lock_index=$value ;;
            Value) lock_holder=$value ;;
        esac
    done <<<"$reply"
}

write_lock() { # [HOLDER]. Without other flags, Consul would keep the index of a key that gets the same value.
    call_cluster kv put -cas -modify-index="$lock_index" -flags="$lock_index" "${export_conf[lock]}" "$@"
}

holds_lock() {
    read_lock || return 1
    [[ $lock_holder != "${export_conf[node_name]}" ]] || return 0
    obstacle="another $role has taken the lock"
    return 1
}

renew_lock() { holds_lock && write_lock "$lock_holder"; }

# Renews the lock while proxies restart, because several of them can outlast a lease.
renew_lock_if_held() {
    # The agent already runs with the files that conf describes, so its API may have moved.
    local -A installed=([api]=${conf[api]-} [ca]=${conf[ca]-} [cert]=${conf[cert]-} [key]=${conf[key]-})
    if [[ $holds_restart_lock ]]; then renew_lock || true; fi
}

release_lock() {
    read_lock || return 1
    [[ $lock_holder != "${export_conf[node_name]}" ]] || write_lock
}

acquire_lock() { # SECONDS for which it must have been free
    local seen_index='' seen_at required deadline=$((SECONDS + QUEUE_SECONDS))
    while ((SECONDS < deadline)); do
        retry $ELECTION_SECONDS read_lock || return 1
        if [[ $lock_index != "$seen_index" ]]; then seen_index=$lock_index seen_at=$SECONDS; fi
        case $lock_holder in
            "${export_conf[node_name]}") required=0 ;;
            '') required=$1 ;;
            *) required=$LEASE_SECONDS ;;
        esac
        obstacle="it is the turn of ${lock_holder:-another $role}"
        if ((SECONDS - seen_at >= required)) && write_lock "${export_conf[node_name]}"; then
            return 0
        fi
        sleep 3
    done
    return 1
}

# Sets reply to a line for each server: leader|voter|non-voter, whether it is healthy, its last Raft index and its name.
read_servers() {
    local label value name status is_healthy lines=''
    call_cluster operator autopilot state || return 1
    while IFS=: read -r label value; do
        value=${value##+( )}
        case ${label##+( )} in
            Name) name=$value ;;
            Status) status=$value ;;
            Healthy) is_healthy=$value ;;
            'Last Index') lines+="$status $is_healthy $value $name"$'\n' ;;
        esac
    done <<<"$reply"
    reply=$lines
}

is_leader() {
    local status name
    [[ $role == server ]] && read_servers || return 1
    while read -r status _ _ name; do
        if [[ $status == leader && $name == "${export_conf[node_name]}" ]]; then return 0; fi
    done <<<"$reply"
    return 1
}

# Autopilot calls a dead server healthy for some seconds, then drops it, and calls the rest healthy. So only servers
# count that have replicated the lock, and the export says how many voters there should be.
has_quorum_without_agent() {
    local expected=${export_conf[voters]}
    local status is_healthy index name voters=0 others=0
    read_servers || return 1
    while read -r status is_healthy index name; do
        [[ $status == @(leader|voter) ]] || continue
        voters=$((voters + 1))
        if [[ $name != "${export_conf[node_name]}" && $is_healthy == true ]] && ((index >= lock_index)); then
            others=$((others + 1))
        fi
    done <<<"$reply"
    if ((voters < expected)); then voters=$expected; fi
    obstacle="the quorum is $((voters / 2 + 1)) of $voters servers, and only $others would be left"
    ((others > voters / 2))
}

is_healthy_server() { # INDEX that it must have replicated
    local status is_healthy index name
    read_servers || return 1
    while read -r status is_healthy index name; do
        [[ $name == "${export_conf[node_name]}" && $is_healthy == true ]] || continue
        if [[ $status == @(leader|voter) || ! ${export_conf[votes]-} ]] && ((index >= $1)); then
            return 0
        fi
    done <<<"$reply"
    obstacle="it isn't a healthy voter"
    return 1
}

are_servers_upgraded() {
    local name status type build upgraded=0 voters=${export_conf[voters]}
    call_cluster members -status 'alive|failed' || return 1
    while read -r name _ status type build _; do
        [[ $type == server ]] || continue
        if is_older_version "${build%%[!0-9.]*}" "$version"; then
            obstacle="the servers must be upgraded first, and $name runs Consul $build"
            return 1
        fi
        upgraded=$((upgraded + 1))
    done <<<"$reply"
    obstacle="the servers must be upgraded first, and only $upgraded of them run Consul $version or later"
    ((upgraded > 0 && upgraded >= voters))
}

declare -A critical=() # the keys are NODE/SERVICE, and NODE/ for a check of the node

read_critical_checks() {
    local label value name=''
    call_cluster watch -type=checks -state=critical || return 1
    critical=()
    while IFS='"' read -r _ label _ value _; do
        case $label in
            Node) name=$value ;;
            ServiceName) critical[$name/$value]=1 ;;
        esac
    done <<<"$reply"
}

is_passing() { [[ ! ${critical[$1/]-}${critical[$1/$2]-} ]]; } # NODE SERVICE

read_own_services() { # into reply
    call_cluster catalog services -node="${export_conf[node_name]}" || return 1
    if [[ $reply == 'No services match'* ]]; then reply=''; fi
}

other_instances=0 healthy_instances=0 # of a service, on other nodes

count_other_instances() { # SERVICE
    local name
    call_cluster catalog nodes -service="$1" || return 1
    other_instances=0
    healthy_instances=0
    [[ $reply != 'No nodes match'* ]] || return 0
    while read -r name _; do
        [[ $name != "${export_conf[node_name]}" ]] || continue
        other_instances=$((other_instances + 1))
        if is_passing "$name" "$1"; then healthy_instances=$((healthy_instances + 1)); fi
    done <<<"${reply#*$'\n'}"
}

can_spare_instance() { # SERVICE. Nothing can keep a service up that has no other instance.
    local registered
    count_other_instances "$1" || return 1
    mapfile -t registered < <(list_registered_services)
    if contains "$1" "${registered[@]}"; then instances_before[$1]=$((healthy_instances + 1)); fi
    obstacle="it has the last healthy instance of $1"
    ((healthy_instances > 0 || other_instances == 0))
}

has_moved() { # SERVICE that an application has registered. A scheduler can start it on another node.
    local expected=${instances_before[$1]}
    count_other_instances "$1" || return 1
    obstacle="$1 has $healthy_instances of $expected healthy instances"
    ((healthy_instances >= expected))
}

can_spare_agent() { # ACTION
    local name
    read_critical_checks && read_own_services || return 1
    healthy_before=''
    if is_passing "${export_conf[node_name]}" ''; then healthy_before=$'the node\n'; fi
    while IFS= read -r name; do
        if [[ $name && $name != consul ]] && is_passing "${export_conf[node_name]}" "$name"; then
            can_spare_instance "$name" || return 1
            healthy_before+=$name$'\n'
        fi
    done <<<"$reply"
    [[ $role != server || $1 != restart ]] || has_quorum_without_agent
}

are_services_back() {
    local name registered wanted
    read_critical_checks && read_own_services || return 1
    mapfile -t registered <<<"$reply"
    mapfile -t wanted <<<"${export_conf[service]-}"
    while IFS= read -r name; do
        [[ $name ]] || continue
        if ! is_passing "${export_conf[node_name]}" "$name"; then
            obstacle="$name fails its health checks"
            return 1
        elif contains "$name" "${registered[@]}"; then
            continue
        elif contains "$name" "${wanted[@]}"; then
            obstacle="the catalog lacks $name"
            return 1
        elif [[ ${instances_before[$name]-} ]]; then
            has_moved "$name" || return 1
        fi
    done <<<"$healthy_before"
}

# The catalog can still have the results from before the restart, and a check can start as passing.
has_recovered() { # INDEX that a server must have replicated
    local check_seconds=${export_conf[check_seconds]}
    renew_lock || true # Without the lock, the agent must recover all the same.
    if ! are_services_back || { [[ $role == server ]] && ! is_healthy_server "$1"; }; then
        passing_since=''
        return 1
    fi
    passing_since=${passing_since:-$SECONDS}
    obstacle="its health checks don't keep passing"
    [[ ! $healthy_before ]] || ((SECONDS - passing_since >= check_seconds + SYNC_SECONDS))
}

await_recovery() { # SETTINGS: the file with the address of the agent's API
    local check_seconds=${export_conf[check_seconds]}
    local -A installed=()
    read_settings "$1" installed
    passing_since=''
    retry $RECOVERY_SECONDS read_lock || return 1
    retry $((RECOVERY_SECONDS + 2 * check_seconds)) has_recovered $((lock_index + 1))
}

may_restart_now() { can_spare_agent "$1" && renew_lock; } # ACTION. A write can fail while a server restarts.

acquire_lock_if_safe() { # ACTION of the agent. Unless that is restart, only a proxy restarts.
    local patience=0 voters=${export_conf[voters]}
    if [[ $role == server && $1 == restart ]] && ((voters < 3)); then
        obstacle='with fewer than three servers, each restart is an outage'
        return 1
    elif [[ ! ${installed[api]-} || ! ${conf[api]-} ]]; then
        obstacle="the agent has no HTTP API, or ConsulGen hasn't installed it"
        return 1
    elif [[ $role == client ]] && is_older_version "${running_version:-${installed[version]}}" "$version"; then
        retry $ELECTION_SECONDS are_servers_upgraded || return 1
    fi
    if is_leader; then patience=$LEADER_SECONDS; fi
    acquire_lock $patience || return 1
    if retry $ELECTION_SECONDS holds_lock && retry $ELECTION_SECONDS may_restart_now "$1"; then
        holds_restart_lock=1
    else
        (release_lock_or_warn) # It must not replace the obstacle.
        return 1
    fi
}

release_lock_or_warn() {
    local -A installed=()
    read_settings "$old_record_file" installed
    if [[ ! ${installed[node]-} ]]; then read_settings "$record_file" installed; fi
    holds_restart_lock=''
    retry $ELECTION_SECONDS release_lock || warn "the lock stays for $LEASE_SECONDS s, because $obstacle"
}

release_lock_after_rollback() {
    if await_recovery "$old_record_file"; then
        release_lock_or_warn
    else
        holds_restart_lock=''
        warn "the lock stays for $LEASE_SECONDS s, because $obstacle"
    fi
}

restarts_only_when_safe() { [[ ${option[restart-when-safe]-} && $role != load_balancer ]]; }

describe_obstacle() { echo "a restart isn't safe now: $obstacle. Try again later. To restart anyway, use --restart."; }
