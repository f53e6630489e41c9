# Starts, stops and reloads the service: the Consul agent, or nginx or HAProxy on a load balancer.
# service_manager is systemd, supervisor, or "commands" for the user's own commands in install.conf. On a load balancer,
# it is nginx or haproxy, which systemd runs.
#
# Globals read: conf (install.conf), root (the path prefix of an image), old_data_dir, old_record_file, old_service,
#   old_service_manager, role, service, service_manager
# Globals set: process (PID:START_TIME of the running service), has_service_manager

# Runs one operation with the host's service manager:
#   pid            prints the ID of the service's process
#   log SECONDS    prints its recent log
#   stop, disable  stop it. With systemd, disable also keeps it from starting at the next boot.
#   reload         makes it read its files again
#   restart        restarts it, or starts it if it is stopped
control_service() {
    local operation=$1 log_seconds=${2-}
    case $service_manager:$operation in
        supervisor:pid) supervisorctl pid "$service" ;;
        supervisor:log) supervisorctl tail -50000 "$service" ;;
        supervisor:stop | supervisor:disable) supervisorctl stop "$service" ;;
        supervisor:reload) supervisorctl signal HUP "$service" ;;
        supervisor:restart)
            supervisorctl stop "$service"
            supervisorctl update "$service"
            supervisorctl start "$service" || true
            ;;
        commands:pid | commands:log) run_service_command "$operation" ;;
        commands:stop | commands:disable) stop_with_command ;;
        commands:reload) read_process && kill -HUP "${process%:*}" ;;
        commands:restart) stop_with_command && run_service_command start ;;
        nginx:stop | nginx:disable) ;; # nginx can serve other sites too. It reloads when our files are gone.
        *:pid) systemctl show -p MainPID --value "$service" ;;
        *:log) read_unit_log "$log_seconds" ;;
        # A server exits with 1 when it is stopped. systemd would list it as failed even after its unit is gone.
        *:disable) systemctl disable --now "$service" && { systemctl reset-failed "$service" || true; } ;;
        *:restart) enable_service && restart_systemd_unit ;;
        *) systemctl "$operation" "$service" ;;
    esac
}

# Restarts the unit, and shortens the downtime of a client.
#
# A client announces within a second that it leaves. It then waits three more seconds, only to answer gossip probes
# (Serf's LeavePropagateDelay). The new process can answer those, so a second SIGTERM ends that wait. If the signal
# comes too early, the other members miss the announcement, and see only a short pause.
restart_systemd_unit() {
    local process old_process _
    read_process
    old_process=$process
    if [[ $role != client || ! $old_process ]]; then
        systemctl restart "$service"
        return
    fi
    systemctl restart --no-block "$service" || return
    # If systemd is still stopping units that depend on the agent, the agent has had no signal yet, and gets none here.
    if [[ $(systemctl show -p SubState --value "$service") == stop-sigterm ]]; then
        for _ in {1..10}; do
            if [[ $process == "$old_process" ]]; then
                sleep 0.1 && read_process "${old_process%:*}"
            fi
        done
        if [[ $process == "$old_process" ]]; then kill -TERM "${old_process%:*}" || true; fi
    fi
    systemctl start "$service" # This waits until the restart has finished.
}

# Runs the user's start, stop, pid or log command. If install.conf no longer has that command, the record does.
run_service_command() {
    local key=$1_command command
    local -A recorded=()
    read_settings "$old_record_file" recorded
    command=${conf[$key]-${recorded[$key]-}}
    # A daemon must not inherit our umask, our session, the caller's stderr (3) or our lock (9).
    (umask 022 && cd / && setsid -w timeout 120 bash --norc -c "$command") </dev/null 3>&- 9<&-
}

# Runs the user's stop command, and waits for the agent to exit. The command may return or fail before that.
stop_with_command() {
    local process deadline=$((SECONDS + 30))
    read_process
    run_service_command stop || true
    while [[ $process && -e /proc/${process%:*}/exe ]]; do
        ((SECONDS < deadline + 10)) || return 1
        # An agent can hang if it is stopped while it starts. Kill it after a timeout, as systemd does.
        if ((SECONDS >= deadline)); then kill -KILL "${process%:*}" || true; fi
        sleep 0.2
    done
}

# Usage: with_old_service COMMAND...
# Runs a function of this file for the service as it was before this run.
with_old_service() {
    service_manager=$old_service_manager service=$old_service "$@"
}

# Enables the unit only if it isn't enabled yet, because unmask and enable each make systemd read all units, which is
# slow.
enable_service() {
    if [[ $(systemctl is-enabled "$service" 2>/dev/null) != enabled ]]; then
        systemctl unmask --quiet "$service" && systemctl enable --quiet "$service"
    fi
}

# Makes supervisor notice that the old service's files are gone.
unload_old_service() {
    if [[ $old_service_manager == supervisor ]]; then supervisorctl update "$old_service" &>/dev/null || true; fi
}

# Sets has_service_manager if the service manager runs. In an image, such as that of a pool, none does.
detect_service_manager() {
    has_service_manager=''
    [[ ! $root && ! ${conf[pool]-} ]] || return 0
    case $service_manager in
        commands) has_service_manager=1 ;;
        supervisor) if supervisorctl pid &>/dev/null; then has_service_manager=1; fi ;;
        systemd | nginx | haproxy) if [[ -d /run/systemd/system ]]; then has_service_manager=1; fi ;;
    esac
}

# Usage: read_process [PID]
# Sets `process` to "PID:START_TIME" of the service or of this PID, or empties it. The time tells reused PIDs apart.
read_process() {
    local pid fields
    process=''
    pid=${1:-$(control_service pid 2>/dev/null)} || true
    if [[ $pid =~ ^[1-9][0-9]*$ ]] && read -ra fields 2>/dev/null <"/proc/$pid/stat"; then
        # Field 22 of /proc/PID/stat is the start time.
        process=$pid:${fields[21]}
    fi
}

# Succeeds if the service listens on all of its TCP ports.
is_listening() {
    local port sockets
    for port in ${conf[listens]-}; do
        sockets=$(ss -Hltnp "sport = :$port")
        [[ $sockets ]] || return 1
        if [[ $role == load_balancer ]]; then
            is_socket_of_unit "$sockets" "$service" || return 1 # Its workers have the sockets.
        else
            [[ $sockets == *"pid=${process%:*},"* ]] || return 1
        fi
    done
}

# Reloads or restarts the service. Returns false if it doesn't work afterwards, and prints the cause if that is known.
reload_or_restart() {
    local action=$1
    local start=$SECONDS
    if [[ $role == load_balancer ]]; then
        activate_load_balancer "$action"
        return
    fi
    if try_reload_or_restart "$action"; then return 0; fi
    # On a busy machine, a client of Consul 1.7 can panic while it starts, whatever its files are (acl_client.go).
    # Only that panic gets a second attempt.
    [[ $action == restart ]] || return 1
    [[ $(control_service log $((SECONDS - start + 1)) 2>/dev/null) == *monitorACLMode* ]] || return 1
    try_reload_or_restart restart
}

# One try of reload_or_restart. Unless the API reports the result, the process must stay up and log no new reload error.
try_reload_or_restart() {
    local action=$1 answer old_error new_error deadline=$((SECONDS + 30))
    # A reload through the API reports its result. With ACLs, no token on this host has the right to request one.
    if [[ $action == reload && ! ${conf[agent_token]-} ]] && is_listening; then
        if answer=$(call_agent 60 reload); then
            return 0
        elif [[ $answer == *'response code: 500'* ]]; then
            echo "$answer"
            return 1
        fi
    fi
    old_error=$(read_last_reload_error)
    control_service "$action" &>/dev/null || return 1
    await_stable_process "$deadline" || return 1
    new_error=$(read_last_reload_error)
    [[ ! $new_error || $new_error == "$old_error" ]]
}

# Waits until the service listens, and succeeds if the same process still runs a second later.
await_stable_process() {
    local deadline=$1 first_process
    read_process
    while [[ ! $process && $service_manager == commands ]] && ((SECONDS < deadline)); do
        sleep 0.2 # The user's start command can return before the agent starts.
        read_process
    done
    first_process=$process
    while [[ $process && -d /proc/${process%:*} ]] && ! is_listening; do
        ((SECONDS < deadline)) || break # An agent that waits for its first certificate listens only later.
        sleep 0.1
    done
    sleep 1
    read_process
    [[ $process && $process == "$first_process" ]]
}

# Fails unless the service has really stopped. nginx keeps running.
stop_and_disable_service() {
    if [[ $has_service_manager && $service_manager != nginx ]]; then
        control_service disable &>/dev/null || true
        read_process
        [[ ! $process ]] || fail "$service did not stop"
    fi
    # A broken service manager reports no process either. So also look for a process that has the agent's data open.
    [[ $old_data_dir && ! $root && -d $old_data_dir/serf ]] || return 0
    if [[ $(find /proc/[0-9]*/fd -lname "$(realpath "$old_data_dir")/serf/*" -print -quit 2>/dev/null) ]]; then
        fail "Consul still runs with $old_data_dir, and $service_manager doesn't stop it. Stop it yourself."
    fi
}
