# For `apply --restart-when-safe`: notes which services are healthy before a change, and waits until they are healthy
# again after the change or its rollback. A server must also be a voter again.
#
# export.conf and the record have a line checks=HASH SECONDS [SERVICE] for each service with health checks. SECONDS is
# how long a failing check can take to become critical. The line without a service is for the checks of the node, which
# count as a service with the name NODE_CHECKS. A function that returns false has put the reason into `obstacle`.
#
# Globals read: installed (the record of the last run), catalog_services, changed_files, config_dir, critical,
#   export_conf, healthy_instances, holds_restart_lock, lock_index, raft_servers, reply, role, source_of, undo_notes
# Globals set: obstacle (why the host must wait), is_interrupting

readonly RESTART_GRACE_SECONDS=120 # how long services may take to come back, besides the time for their checks
readonly RELOAD_GRACE_SECONDS=45   # the same after a reload
readonly SLOW_CHECK_SECONDS=300    # A check that takes longer is waited for only if it has changed.
readonly UNKNOWN_CHECK_SECONDS=40  # the assumed time for the checks in a user's own file
readonly SYNC_SECONDS=5            # how long an agent takes to update the catalog
readonly SYNC_RETRY_SECONDS=15     # how long an agent waits at least before it repeats a failed sync

declare -A changed_checks=()   # SECONDS for each service whose checks the change adds or edits
healthy_before=()              # the services that were healthy before the change
declare -A instances_before=() # the healthy instances, on all nodes, of each service that an application has registered
declare -A slow_services=()    # the set of services whose checks aren't waited for
watch_seconds=0                # how long the other services must stay healthy
healthy_since=''               # the value of SECONDS since which they have been

# Sets changed_checks.
compare_checks() {
    local hash seconds name path
    while read -r hash seconds name; do
        if [[ $hash ]]; then changed_checks[${name:-$NODE_CHECKS}]=$seconds; fi
    done < <(subtract_lines "${export_conf[checks]-}" "${installed[checks]-}")
    # A file from the user's own template can define checks for any service, as a check of the node affects them all.
    for path in "${changed_files[@]}"; do
        # Look only at files directly in config_dir, and skip names such as consul.hcl and service-web.json.
        [[ ${path%/*} == "$config_dir" && ${path##*/} != @(consul|secrets|service-*).@(hcl|json) ]] || continue
        if defines_services_or_checks "${source_of[$path]}"; then
            changed_checks[$NODE_CHECKS]=${changed_checks[$NODE_CHECKS]-$UNKNOWN_CHECK_SECONDS}
        fi
    done
}

# Prints this node's healthy services, as of the last read_catalog. The service "consul" only stands for a server.
list_healthy_services() {
    local name
    for name in "$NODE_CHECKS" "${catalog_services[@]}"; do
        if [[ $name != consul ]] && is_healthy_instance "${export_conf[node_name]}" "$name"; then
            printf '%s\n' "$name"
        fi
    done
}

# Sets healthy_before and instances_before. The counts include the instance on this node.
note_health_before_change() {
    local name registered
    mapfile -t healthy_before < <(list_healthy_services)
    mapfile -t registered < <(list_registered_services)
    for name in "${healthy_before[@]}"; do
        if contains "$name" "${registered[@]}"; then
            retry $ELECTION_SECONDS count_other_instances "$name" || return 1
            instances_before[$name]=$((healthy_instances + 1))
        fi
    done
}

# Waits until all that was healthy has stayed healthy for as long as its checks take. One look isn't enough, because a
# reload keeps the last result of a check, and a check can start as passing.
# `checks` has the checks= lines for the files that the agent has now.
await_recovery() {
    local act=$1 checks=$2 grace_seconds=$RESTART_GRACE_SECONDS
    if [[ $act == reload ]]; then grace_seconds=$RELOAD_GRACE_SECONDS; fi
    choose_watch_seconds "$act" "$checks"
    if [[ $act == restart && ${export_conf[stays_in_catalog]-} ]] && ((watch_seconds > 0)); then
        retry $grace_seconds extend_watch_for_failed_sync || return 1
    fi
    if ((watch_seconds > 60)); then warn "watching its health checks for $watch_seconds s, until each has run"; fi
    healthy_since=''
    retry $grace_seconds read_lock || return 1
    # A server must replicate the next renewal of the lock.
    local fresh_index=$lock_index
    if [[ $holds_restart_lock ]]; then fresh_index=$((lock_index + 1)); fi
    # A check can take watch_seconds to pass for the first time, and must then keep passing for as long.
    if retry $((grace_seconds + watch_seconds)) has_recovered "$act" "$fresh_index"; then return 0; fi
    # The time is up. Keep watching only if the services were healthy at the last check.
    [[ $healthy_since ]] || return 1
    retry $((watch_seconds + SYNC_SECONDS)) has_recovered "$act" "$fresh_index"
}

# Sets watch_seconds and slow_services. After a restart, all checks start anew. Otherwise, only changed checks matter.
choose_watch_seconds() {
    local act=$1 checks=$2 name seconds
    watch_seconds=0
    slow_services=()
    for name in "${healthy_before[@]}"; do
        seconds=${changed_checks[$name]-0}
        if ((seconds > watch_seconds)); then watch_seconds=$seconds; fi
    done
    if [[ $act == reload ]]; then return 0; fi
    while read -r seconds name; do
        name=${name:-$NODE_CHECKS}
        if [[ ! $seconds ]] || ! contains "$name" "${healthy_before[@]}"; then continue; fi
        if ((seconds > SLOW_CHECK_SECONDS)) && [[ ! ${changed_checks[$name]-} ]]; then
            slow_services[$name]=1
            warn "not waiting for $name, whose health checks can take $seconds s to run"
        elif ((seconds > watch_seconds)); then
            watch_seconds=$seconds
        fi
    done < <(cut -d' ' -f2- <<<"$checks" && list_registered_check_seconds)
}

# An agent's first sync can fail, as when a server doesn't know the leader or the tokens yet. Unless the agent has left,
# the catalog then keeps the old results of its checks until the next attempt. This raises watch_seconds to that time.
# The delay has a random part, which grows with each doubling of the members beyond 128 (agent/ae/ae.go).
extend_watch_for_failed_sync() {
    local rows size seconds=$((2 * SYNC_RETRY_SECONDS))
    call_cluster members || return 1
    mapfile -t -s 1 rows <<<"$reply" # The first line has the headings.
    for ((size = 128; size < ${#rows[@]}; size *= 2)); do
        seconds=$((seconds + SYNC_RETRY_SECONDS))
    done
    if ((seconds > watch_seconds)); then watch_seconds=$seconds; fi
}

has_recovered() {
    local act=$1 fresh_index=$2
    renew_lock_if_held
    if ! read_catalog; then
        # A restarted agent that doesn't answer may have crashed, so its healthy time starts again.
        if [[ $act == restart ]]; then healthy_since=''; fi
        return 1
    fi
    if [[ $role == server && $act == restart ]] && ! is_healthy_server "$fresh_index"; then
        healthy_since=''
        return 1
    fi
    if ! are_services_back; then
        healthy_since=''
        return 1
    fi
    healthy_since=${healthy_since:-$SECONDS}
    obstacle="its health checks don't keep passing"
    ((SECONDS - healthy_since >= watch_seconds + SYNC_SECONDS))
}

# Succeeds if this server is healthy, has replicated the Raft index, and is a voter if export_conf[votes] requires that.
is_healthy_server() {
    local fresh_index=$1 status is_healthy index name
    read_raft_servers || return 1
    while read -r status is_healthy index name; do
        [[ $name == "${export_conf[node_name]}" && $is_healthy == true ]] || continue
        if [[ $status == @(leader|voter) || ! ${export_conf[votes]-} ]] && ((index >= fresh_index)); then return 0; fi
    done <<<"$raft_servers"
    obstacle="it isn't a healthy voter"
    return 1
}

# A service may be missing from the catalog only if the change has removed it, or if it has moved to another node.
are_services_back() {
    local name wanted
    mapfile -t wanted <<<"${export_conf[service]-}"
    for name in "${healthy_before[@]}"; do
        if [[ ${critical[${export_conf[node_name]}/$name]-} && ! ${slow_services[$name]-} ]]; then
            obstacle="$name fails its health checks"
            return 1
        elif contains "$name" "${catalog_services[@]}"; then
            continue
        elif contains "$name" "${wanted[@]}"; then
            obstacle="the catalog lacks $name"
            return 1
        elif [[ ${instances_before[$name]-} ]]; then
            has_moved_to_other_node "$name" || return 1
        fi
    done
}

# A scheduler such as Nomad can start a service on another node while this one is away.
has_moved_to_other_node() {
    local name=$1
    local expected=${instances_before[$name]}
    count_other_instances "$name" || return 1
    obstacle="$name has $healthy_instances of $expected healthy instances"
    ((healthy_instances >= expected))
}

# Releases the restart lock when the host is healthy again, and then forgets the change.
# Returns false if the host hasn't recovered.
await_recovery_after_rollback() {
    local status=0
    changed_checks=()
    if [[ $holds_restart_lock && ${undo_notes[process]} ]] && ! await_recovery restart "${installed[checks]-}"; then
        abandon_lock "$obstacle"
        status=1
    fi
    release_lock_if_held
    healthy_before=()
    is_interrupting=''
    return $status
}
