# Decides for `apply --restart-when-safe` whether the cluster can spare this host now.
#
# may_interrupt is the one check before each act that can interrupt something, in a change and in its rollback.
# The acts are:
#   restart   The agent stops. That affects all of its services, and the quorum if it is a server.
#   proxy     An Envoy proxy restarts, which counts as affecting all services.
#   reload    The agent loads other health checks. That affects the services in changed_checks.
#
# A datacenter has two restart locks: one for all servers, and one for all clients. A lock is a lease: it expires unless
# its holder renews it. export_conf has the cluster's facts from `consulgen export`, such as the number of voters.
#
# cluster.sh reads the servers and the catalog, and restart_lock.sh has the locks. A function that returns false has put
# the reason into `obstacle`.
#
# Globals read: conf (install.conf), installed (the record of the last run), option (the command line),
#   process (PID:START_TIME of the running service), changed_checks, export_conf, has_service_manager, healthy_before,
#   healthy_instances, holds_restart_lock, lock_index, other_instances, raft_servers, role, running_version, reply,
#   undo_notes (what an unfinished change has noted for its rollback), version
# Globals set: obstacle (why the host must wait), other_lease_start, other_lock_holder, silent_voters

readonly QUEUE_SECONDS=360 # how long to wait for other hosts. That is enough to see the lease of a dead host end.

is_interrupting=''  # whether an earlier act of the same change has passed the check
services_at_risk=() # the healthy services that the act affects

restarts_only_when_safe() {
    [[ ${option[restart-when-safe]-} && $role != load_balancer ]]
}

# Takes or renews the restart lock, and then counts the healthy instances and the voters. The caller releases the lock.
may_interrupt() {
    local act=$1 voters=${export_conf[voters]}
    if [[ $role == server && $act == restart ]] && ((voters < 3)); then
        obstacle='with fewer than three servers, each restart is an outage'
        return 1
    fi
    if [[ $act == reload ]]; then
        # A reload that affects only failing services can't make anything worse, and may repair them.
        retry $ELECTION_SECONDS read_services_at_risk "$act" || return 1
        if ((${#services_at_risk[@]} == 0)); then return 0; fi
    fi
    acquire_lock_and_await_other_role "$act" || return 1
    retry $ELECTION_SECONDS can_spare_host "$act" || return 1
    is_interrupting=1
}

# A server and a client can each hold their lock, and have the last two instances of a service. Each takes its own lock
# before it reads the other's, so at least one of them notices that. If both do, the client steps back.
acquire_lock_and_await_other_role() {
    local act=$1 deadline=$((SECONDS + QUEUE_SECONDS))
    other_lease_start=''
    other_lock_holder=''
    while acquire_lock $deadline; do
        # This host has passed the check before. A host of the other role that came later has read this host's lock,
        # so it doesn't count on this host's services.
        if [[ $is_interrupting ]]; then return 0; fi
        retry $ELECTION_SECONDS read_other_lock || return 1
        if [[ ! $other_lock_holder ]] || can_spare_services "$act"; then return 0; fi
        if [[ $role == client ]]; then
            release_lock_if_held
            sleep 8 # The server looks more often, so it sees the free lock.
        fi
        sleep 2
    done
    return 1
}

# Counting can take a while, so this ends with a renewal, which proves that the host still holds the lock.
can_spare_host() {
    local act=$1
    confirm_lock || return 1
    can_spare_services "$act" || return 1
    if [[ $role == server && $act == restart ]]; then
        # The latest write of the lock serves as the test write.
        has_quorum_without_agent "$lock_index" || return 1
    fi
    renew_lock
}

# Reads the catalog, and sets services_at_risk.
read_services_at_risk() {
    local act=$1 name
    read_catalog || return 1
    services_at_risk=()
    while IFS= read -r name; do
        # A reload affects a service only if its own checks or those of the node change.
        if [[ $act == reload && ! ${changed_checks[$name]-} && ! ${changed_checks[$NODE_CHECKS]-} ]]; then continue; fi
        # A service that only this change has added or repaired must not block the change's rollback.
        # healthy_before is still empty during the check before the change.
        if [[ ${healthy_before[*]} ]] && ! contains "$name" "${healthy_before[@]}"; then continue; fi
        services_at_risk+=("$name")
    done < <(list_healthy_services)
}

# Succeeds if each service at risk keeps a healthy instance on another node. A service with only one instance passes
# too, because waiting can't help it.
can_spare_services() {
    local act=$1 name replicated
    mapfile -t replicated <<<"${export_conf[replicated_service]-}"
    read_services_at_risk "$act" || return 1
    for name in "${services_at_risk[@]}"; do
        [[ $name != "$NODE_CHECKS" ]] || continue
        count_other_instances "$name" "$other_lock_holder" || return 1
        if ((healthy_instances > 0)); then continue; fi
        # The catalog lacks the instances of a client that has left, even if it has only left to restart.
        if [[ $other_lock_holder ]]; then
            obstacle="it may have the last healthy instance of $name while $other_lock_holder holds its restart lock"
            return 1
        elif ((other_instances > 0)) || contains "$name" "${replicated[@]}"; then
            obstacle="it has the last healthy instance of $name"
            return 1
        fi
    done
}

# Succeeds if the other voters form a quorum. Autopilot calls a dead server healthy for some seconds, so a voter counts
# only if it has replicated the recent write with the given Raft index.
# Autopilot later drops a dead server, so export_conf says how many voters there should be.
has_quorum_without_agent() {
    local fresh_index=$1 expected_voters=${export_conf[voters]}
    local status is_healthy index name voters=0 others=0 is_healthy_voter=''
    silent_voters=()
    read_raft_servers || return 1
    while read -r status is_healthy index name; do
        [[ $status == @(leader|voter) ]] || continue
        voters=$((voters + 1))
        if [[ $name == "${export_conf[node_name]}" ]]; then
            if [[ $is_healthy == true ]]; then is_healthy_voter=1; fi
        elif [[ $is_healthy == true ]] && ((index >= fresh_index)); then
            others=$((others + 1))
        else
            silent_voters+=("$name")
        fi
    done <<<"$raft_servers"
    # If this server is a healthy voter, compute the quorum from the expected number of voters, which is stricter.
    if [[ $is_healthy_voter ]] && ((voters < expected_voters)); then voters=$expected_voters; fi
    obstacle="the quorum is $((voters / 2 + 1)) of $voters servers, and only $others would be left"
    ((others > voters / 2))
}

# The check before a change. It also notes which services must be healthy again afterwards.
may_begin_change() {
    local act=$1
    if [[ ! ${installed[api]-} || ! ${conf[api]-} ]]; then
        obstacle="the agent has no HTTP API, or ConsulGen hasn't installed it"
        return 1
    fi
    if [[ $role == client ]] && is_older_version "${running_version:-${installed[version]}}" "$version"; then
        retry $ELECTION_SECONDS are_servers_upgraded || return 1
    fi
    may_interrupt "$act" || return 1
    if [[ $holds_restart_lock ]]; then note_health_before_change; fi
}

# A disk can stall for longer than a lease lasts. So call this between the last write and the act that interrupts.
# If the lock may be lost, the host queues for it again, and repeats all checks. If they fail, the script ends.
require_lock_after_writes() {
    local act=$1 process
    may_have_lost_lock || return 0
    with_old_service read_process
    [[ $process ]] || return 0 # A stopped agent must start in any case.
    is_interrupting=''
    may_interrupt "$act" || fail "the change has stalled, and isn't safe now: $obstacle. Try again later." $EXIT_PENDING
}

# The same for a rollback. If it fails, the undo archive stays for the next run.
require_lock_after_rollback_writes() {
    may_have_lost_lock || return 0
    is_interrupting=''
    may_roll_back || fail "the rollback has stalled, and $(describe_unsafe_rollback)" $EXIT_PENDING
    select_agent_api installed
}

# The check before the rollback of the change that undo_notes describes. An agent that is down or cut off from the
# servers always rolls back, and so does a first installation.
may_roll_back() {
    local act
    [[ $has_service_manager && ${installed[node]-} ]] || return 0
    service_manager=${undo_notes[new_service_manager]} service=${undo_notes[new_service]} read_process
    [[ $process ]] || return 0
    if [[ $process != "${undo_notes[process]}" ]] || must_stop_to_restore_data; then
        act=restart
    elif [[ ${undo_notes[interrupts_proxy]-} ]]; then
        act=proxy
    elif ((${#changed_checks[@]} > 0)); then
        act=reload
    else
        return 0
    fi
    if is_cut_off; then return 0; fi
    may_interrupt $act || is_cut_off || is_client_with_lock_request_denied
}

# A change can block the requests for the lock, as `http_config.block_endpoints` does. Only a rollback ends that.
# A server still waits, because it can't rule out that another server restarts.
is_client_with_lock_request_denied() {
    local obstacle # This keeps the caller's obstacle.
    [[ $role == client ]] || return 1
    if read_lock; then return 1; fi
    [[ $reply == *'response code: 403'* ]]
}

# Succeeds if the agent reaches no leader for ELECTION_SECONDS. This also changes agent_api.
is_cut_off() {
    local obstacle # This keeps the caller's obstacle.
    ! retry $ELECTION_SECONDS select_api_that_reaches_leader
}

# During an unfinished change, the agent's API can have its new address or its old one.
select_api_that_reaches_leader() {
    select_agent_api undo_notes
    if reaches_leader; then return 0; fi
    select_agent_api installed
    reaches_leader
}
