# Decides which Envoy proxies must restart, and restarts them after draining their traffic.
#
# install.conf has a line proxy=UNIT ADMIN_PORT [PORT,...] SERVICE_ID for each proxy. read_proxy_status in envoy.sh puts
# a proxy's state into envoy[state], and the ports that it has failed to open into envoy[missing].
#
# Globals read: conf (install.conf), installed (the record of the last run), obstacle (why the host must wait),
#   data_dir, envoy, has_service_manager, holds_restart_lock, record_file, service
# Globals set: stale_units (the units to restart)

readonly DRAIN_REASON='consulgen restarts the proxy'
readonly DRAIN_SECONDS=10           # how long callers get to move to other instances
readonly PROXY_START_SECONDS=20     # how long a proxy may take to open its listeners
readonly PROXY_UPDATE_SECONDS=3     # how long a proxy takes to apply an update from the agent
readonly PROXY_RECONNECT_SECONDS=45 # Envoy waits up to 30 seconds between its attempts to reach the agent.

interrupts_proxy=''           # whether the change restarts a running proxy
declare -A working_proxies=() # the set of units that were connected and had their listeners before the change

is_proxy_unit() {
    local name=$1
    [[ $'\n'${conf[proxy]-} == *$'\n'"$name "* ]]
}

# Reports the status of each installed proxy, and adds those that must restart to stale_units.
# Also sets interrupts_proxy and working_proxies.
compare_proxies() {
    local name admin_port ports id
    [[ $has_service_manager ]] || return 0
    while read -r name admin_port ports id; do
        [[ $name && ${installed[extra_unit]-} == *"$name "* ]] || continue
        read_proxy_status "$name" "$admin_port" "$ports"
        report_proxy_status "$name" "$admin_port"
        compare_listeners "$name" "$ports"
        if [[ ${envoy[state]} == down && ! ${stale_units[$name]-} ]]; then
            add_drift "$name doesn't listen on its admin port"
            stale_units[$name]=1
        fi
        if [[ $(read_maintenance_check "$id") == *"$DRAIN_REASON"* ]]; then
            add_drift "$id is still in maintenance"
        fi
        if [[ ${stale_units[$name]-} ]]; then
            report restarts_proxy "$name"
            if [[ ${envoy[state]} != down ]]; then
                interrupts_proxy=1
                report interrupts_proxy "$id"
            fi
        fi
    done <<<"${conf[proxy]-}"
}

# Marks the proxy for a restart if it lacks a port that it should already have. A new port normally needs no restart,
# because the agent sends it after its reload. That is unreliable once Envoy has rejected a listener.
# A proxy that has all of its listeners keeps running, even if it rejects updates, because it might not start again.
compare_listeners() {
    local name=$1 new_ports=$2 installed_name ports old_ports='' port
    while read -r installed_name _ ports _; do
        if [[ $installed_name == "$name" ]]; then old_ports=$ports; fi
    done <<<"${installed[proxy]-}"
    if [[ $new_ports != "$old_ports" ]]; then
        add_problem "the ports of $name change to $new_ports"
    fi
    if [[ ${envoy[state]} == connected ]]; then working_proxies[$name]=1; fi
    for port in ${envoy[missing]}; do
        # The substitution turns "[21000,9191]" into " 21000 9191 ", so that only a whole port number matches.
        if [[ ${old_ports//[^0-9]/ } == *" $port "* ]]; then
            add_drift "$name doesn't listen on port $port"
            working_proxies[$name]=''
            stale_units[$name]=1
        elif has_rejected_listener; then
            stale_units[$name]=1
        fi
    done
}

# If the service is in maintenance mode, prints the check that the agent has saved for that. It includes the reason.
read_maintenance_check() {
    local id=$1
    grep -rhsF "\"CheckID\":\"_service_maintenance:$id\"" "$data_dir/checks" || true
}

# Usage: set_proxy_maintenance SERVICE_ID OPTION...
# Runs `consul maint` with these options.
set_proxy_maintenance() {
    CONSUL_HTTP_TOKEN=$(read_installed_agent_token) call_agent 20 maint "-service=$1" "${@:2}"
}

# Ends only a maintenance that this script has started. Consul keeps the first reason, so an operator's is recognized.
end_proxy_maintenance() {
    local id=$1
    local answer
    [[ $(read_maintenance_check "$id") == *"$DRAIN_REASON"* ]] || return 0
    answer=$(set_proxy_maintenance "$id" -disable) || fail "can't end the maintenance of $id: $answer"
}

# Call this after the agent has loaded the new service definitions, because a new unit may not allow the old ports.
restart_stale_proxies() {
    local name admin_port ports id
    while read -r name admin_port ports id; do
        [[ $name ]] || continue
        if [[ ${stale_units[$name]-} ]]; then
            if [[ $holds_restart_lock && ${working_proxies[$name]-} ]]; then require_safe_proxy_restart "$name"; fi
            drain_and_restart_proxy "$name" "$admin_port" "$ports" "$id"
        fi
        end_proxy_maintenance "$id"
    done <<<"${conf[proxy]-}"
}

# For --restart-when-safe. The cluster can have changed since the check at the start of the change.
require_safe_proxy_restart() {
    local name=$1
    retry "$RESTART_GRACE_SECONDS" reaches_leader || fail_change "$service has its new files, but $obstacle"
    may_interrupt proxy || fail "a restart of $name isn't safe now: $obstacle. Try again later." "$EXIT_PENDING"
}

# If the proxy runs, this first puts its service into maintenance mode. The caller must end that maintenance.
drain_and_restart_proxy() {
    local name=$1 admin_port=$2 ports=$3 id=$4
    local answer was_running=''
    renew_lock_if_held
    if unit_listens "$name" "$admin_port"; then
        was_running=1
        answer=$(set_proxy_maintenance "$id" -enable -reason "$DRAIN_REASON") ||
            report_each manual "Check the callers of $id, which restarted without maintenance mode: ${answer%%$'\n'*}"
        sleep $DRAIN_SECONDS
    fi
    start_extra_unit "$name" || fail_change "$(describe_unit_failure "$name")"
    if [[ $was_running ]]; then await_proxy_start "$name" "$admin_port" "$ports"; fi
}

# Waits until the proxy is ready, has rejected a listener, or runs out of time. The caller judges the result.
await_proxy_start() {
    local name=$1 admin_port=$2 ports=$3
    local deadline=$((SECONDS + PROXY_START_SECONDS))
    while read_proxy_status "$name" "$admin_port" "$ports" && ((SECONDS < deadline)) && ! has_rejected_listener; do
        if is_proxy_status_healthy && [[ $(read_admin_page "$admin_port" /ready) == LIVE ]]; then
            return
        fi
        sleep 0.5
    done
}

# Restarts each proxy that lacks a listener. Consul doesn't resend one that Envoy has closed during a rejected update.
reopen_listeners_after_rollback() {
    local name admin_port ports id
    local -A conf=() # The functions below must see the restored settings, and not those of install.conf.
    read_settings "$record_file" conf
    select_agent_api conf
    [[ $has_service_manager && ${conf[proxy]-} ]] || return 0
    sleep $PROXY_UPDATE_SECONDS
    while read -r name admin_port ports id; do
        read_proxy_status "$name" "$admin_port" "$ports"
        if [[ ${envoy[missing]} ]]; then
            drain_and_restart_proxy "$name" "$admin_port" "$ports" "$id"
        fi
        end_proxy_maintenance "$id"
    done <<<"${conf[proxy]-}"
}

has_proxy_recovered() {
    renew_lock_if_held
    check_proxy "$@"
}

# Fails the change unless each proxy that worked before it works again.
require_recovered_proxies() {
    local name admin_port ports
    while read -r name admin_port ports _; do
        [[ $name && ${working_proxies[$name]-} ]] || continue
        retry $PROXY_RECONNECT_SECONDS has_proxy_recovered "$name" "$admin_port" "$ports" ||
            fail_change "$(describe_proxy_status "$name") It says: $(read_proxy_log_line "$name")"
    done <<<"${conf[proxy]-}"
}

# Fails if a proxy doesn't work after an export was installed, where no engine checks that. New proxies are skipped,
# because they can't work before `consulgen apply` has created their tokens.
require_working_proxies() {
    local name admin_port ports
    [[ ${conf[is_export]-} && $has_service_manager ]] || return 0
    while read -r name admin_port ports _; do
        [[ $name && ${installed[extra_unit]-} == *"$name "* ]] || continue
        retry $PROXY_START_SECONDS check_proxy "$name" "$admin_port" "$ports" ||
            fail "the files are installed, but $(describe_proxy_status "$name") It says: $(read_proxy_log_line "$name")
If its configuration entries or its token are new, run 'consulgen apply'."
    done <<<"${conf[proxy]-}"
}
