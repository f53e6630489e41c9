# --- The service that runs Consul or the proxy: $service of $service_manager ---

control() { # pid|stop|disable|reload|restart, or: log SECONDS
    case $service_manager:$1 in
        supervisor:pid) supervisorctl pid "$service" ;;
        supervisor:log) supervisorctl tail -50000 "$service" ;;
        supervisor:stop | supervisor:disable) supervisorctl stop "$service" ;;
        supervisor:reload) supervisorctl signal HUP "$service" ;;
        supervisor:restart)
            supervisorctl stop "$service"
            supervisorctl update "$service"
            supervisorctl start "$service" || true
            ;;
        commands:pid | commands:log) run_service_command "$1" ;;
        commands:stop | commands:disable) stop_with_command ;;
        commands:reload) find_process && kill -HUP "${process%:*}" ;;
        commands:restart) stop_with_command && run_service_command start ;;
        *:pid) systemctl show -p MainPID --value "$service" ;;
        *:log) read_unit_log "$2" ;;
        # A server exits with 1 when it is stopped. systemd would list it as failed even after its unit is gone.
        *:disable) systemctl disable --now "$service" && { systemctl reset-failed "$service" || true; } ;;
        *:restart) enable_service && restart_unit ;;
        *) systemctl "$1" "$service" ;;
    esac
}

# A client announces its leave within a second. Then it waits three more, only to answer the probes of members that
# haven't heard of it (LeavePropagateDelay of Serf). The new process answers those, so a second signal ends that wait.
# If it comes too early, the others only miss the leave: to them, the agent has paused for a moment.
restart_unit() {
    local process leaving _
    find_process
    leaving=$process
    if [[ $role != client || ! $leaving ]]; then
        systemctl restart "$service"
        return
    fi
    systemctl restart --no-block "$service" || return
    # Units that need the agent stop first. Then it leaves in its own time.
    if [[ $(systemctl show -p SubState --value "$service") == stop-sigterm ]]; then
        for _ in {1..10}; do
            if [[ $process == "$leaving" ]]; then sleep 0.1 && find_process "${leaving%:*}"; fi
        done
        if [[ $process == "$leaving" ]]; then kill -TERM "${leaving%:*}" || true; fi
    fi
    systemctl start "$service" # waits for the restart
}

read_unit_log() { # SECONDS
    if [[ $(systemctl show -p StandardOutput --value "$service") != @(null|file*|append*|truncate*) ]]; then
        journalctl -u "$service" --since "-$1s" -o cat --no-pager
        return
    fi
    # The agent may use syslog. The lines of systemd itself would explain nothing.
    journalctl -q "_SYSTEMD_UNIT=$service.service" --since "-$1s" -o cat --no-pager
    if [[ ${conf[log_file]-} == /* ]]; then read_log_file "$1"; fi
}

read_log_file() { # SECONDS. Consul can add a time to the name of the file, and starts each entry with the local time.
    local name=${conf[log_file]##*/} file newest='' since line is_recent=''
    name=${name:-consul}
    for file in "${conf[log_file]%/*}/${name%.*}"*; do
        [[ ${file##*/} == "${name%.*}"?(-+([0-9]))?(.+([^.])) ]] || continue
        if [[ -f $file && $file -nt $newest ]]; then newest=$file; fi
    done
    [[ $newest ]] || return 0
    printf -v since '%(%s)T' -1
    printf -v since '%(%FT%T)T' $((since - $1))
    while IFS= read -r line; do
        if [[ $line =~ [0-9-]{10}T[0-9:]{8} && ! ${BASH_REMATCH[0]} < $since ]]; then is_recent=1; fi
        if [[ $is_recent ]]; then printf '%s\n' "$line"; fi
    done < <(as_agent_user / tail -n 500 "$newest")
}

run_service_command() { # start|stop|pid|log. A host that leaves or gets another service manager has it in its record.
    local -A recorded=()
    read_settings "$old_record" recorded
    # A daemon must inherit neither our lock, nor our umask, nor our session.
    (umask 022 && cd / && setsid -w timeout 120 bash -c "${conf[$1_command]-${recorded[$1_command]-}}") \
        </dev/null 3>&- 9<&-
}

stop_with_command() { # It can end before the agent has left the cluster, and then it may fail.
    local process deadline=$((SECONDS + 30))
    find_process
    run_service_command stop || true
    while [[ $process && -e /proc/${process%:*}/exe ]]; do
        ((SECONDS < deadline + 10)) || return 1
        # As systemd does. An agent can hang if it is stopped while it starts.
        if ((SECONDS >= deadline)); then kill -KILL "${process%:*}" || true; fi
        sleep 0.2
    done
}

with_old_service() { service_manager=$old_service_manager service=$old_service "$@"; } # COMMAND...

enable_service() { # Each of the two commands makes systemd read all units again.
    if [[ $(systemctl is-enabled "$service" 2>/dev/null) != enabled ]]; then
        systemctl unmask --quiet "$service" && systemctl enable --quiet "$service"
    fi
}

forget_service() { # whose files are gone
    case $old_service_manager in
        supervisor) supervisorctl update "$old_service" ;;
        nginx) systemctl try-reload-or-restart nginx ;;
    esac &>/dev/null || true
}

find_service_manager() {
    has_service_manager=''
    [[ ! $root && ! ${conf[pool]-} ]] || return 0
    case $service_manager in
        commands) has_service_manager=1 ;;
        supervisor) if supervisorctl pid &>/dev/null; then has_service_manager=1; fi ;;
        systemd | nginx | haproxy) if [[ -d /run/systemd/system ]]; then has_service_manager=1; fi ;;
    esac
}

find_process() { # [PID]
    local pid fields
    process=''
    pid=${1:-$(control pid 2>/dev/null)} || true
    if [[ $pid =~ ^[1-9][0-9]*$ ]] && read -ra fields 2>/dev/null <"/proc/$pid/stat"; then
        process=$pid:${fields[21]}
    fi
}

is_listening() {
    local port sockets
    for port in ${conf[listens]-}; do
        sockets=$(ss -Hltnp "sport = :$port")
        [[ $sockets ]] || return 1
        # The main process of a proxy leaves its sockets to its workers.
        [[ $role == load_balancer || $sockets == *"pid=${process%:*},"* ]] || return 1
    done
}

ask_agent() { # SECONDS ARGUMENT... of the command consul. It has no token, unless the caller sets one.
    local ca=CONSUL_CACERT
    [[ ${installed[api]-} && -x $binary ]] || return 1
    if [[ -d ${installed[ca]-} ]]; then ca=CONSUL_CAPATH; fi
    env CONSUL_HTTP_ADDR="${installed[api]}" "$ca=${installed[ca]-}" CONSUL_CLIENT_CERT="${installed[cert]-}" \
        CONSUL_CLIENT_KEY="${installed[key]-}" timeout "$1" "$binary" "${@:2}" 2>&1
}

# Through its API, Consul answers when it has loaded the files. With ACLs, no token on this host may ask for that.
reload_through_api() { [[ ! ${conf[agent_token]-} ]] && ask_agent 60 reload; }

# After a signal, Consul says only in its log that it rejects new files, and goes on with the old ones.
last_rejection() { control log 600 2>/dev/null | grep 'Reload config failed' | tail -n 1 || true; }

reload_or_restart() { # reload|restart: false if the service doesn't run well afterwards. Prints why, if it knows.
    local start=$SECONDS
    if try_reload_or_restart "$1"; then return 0; fi
    # On a busy machine, a client of Consul 1.7 can panic while it starts, whatever its files are (acl_client.go).
    [[ $1 == restart && $(control log $((SECONDS - start + 1)) 2>/dev/null) == *monitorACLMode* ]] || return 1
    try_reload_or_restart restart
}

try_reload_or_restart() {
    local answer started rejection deadline=$((SECONDS + 30))
    if [[ $1 == reload && $role != load_balancer ]] && is_listening; then
        if answer=$(reload_through_api); then
            return 0
        elif [[ $answer == *'response code: 500'* ]]; then
            echo "$answer"
            return 1
        fi
    fi
    rejection=$(last_rejection)
    control "$1" &>/dev/null || return 1
    find_process
    while [[ ! $process && $service_manager == commands ]] && ((SECONDS < deadline)); do
        sleep 0.2 # The command can end before the agent starts.
        find_process
    done
    started=$process
    while [[ $started && -d /proc/${started%:*} ]] && ! is_listening; do
        if ((SECONDS < deadline)); then
            sleep 0.1
        elif [[ $role == load_balancer ]]; then
            echo "It doesn't listen on all of its ports: ${conf[listens]//$'\n'/, }."
            return 1
        else
            break # An agent that waits for its first certificate listens only later.
        fi
    done
    sleep 1
    find_process
    [[ $process && $process == "$started" && $(last_rejection) == @("$rejection"|) ]]
}

describe_log() { # LOG: first the line that says why a program failed, then the last lines
    local pattern cause lines
    # Consul continues a long error in indented lines, and old releases indent their log. The rest is its banner.
    lines=$(sed -zE -e 's/\n  (error=|\| ?(\\t)?)/ /g' -e 's/\n\s*\* / * /g' -e 's/(^|\n) {4}([0-9])/\1\2/g' <<<"$1" |
        grep -vE '\[(INFO|DEBUG|TRACE)\]|^==> (Starting|Consul agent|Log data)|^ {4}|^ *$') || true
    # From the most to the least specific. The last lines are usually systemd's, and say only that it failed.
    for pattern in 'Error starting|Reload config failed|^==> |^panic|\[emerg\]|Failed at step' \
        '\[(ERROR|ERR|ALERT)\]' '[Ee]rror' .; do
        cause=$(grep -E "$pattern" <<<"$lines" | tail -n 1) || true
        [[ ! $cause ]] || break
    done
    printf '%s\nIts log:\n%s\n' "${cause:-Its log is empty.}" "$(tail -n 20 <<<"$lines")"
}

version_of() { # PROGRAM: such as 1.21.4 or 1.21.4+ent. Empty if it isn't Consul.
    timeout 60 "$1" version 2>/dev/null | sed -n '1s/^Consul v\{0,1\}\([0-9.]*\)[^+]*\(+ent\)\{0,1\}.*/\1\2/p' || true
}

checksum_of() { sha256sum <"$1" | cut -d' ' -f1; } # FILE
