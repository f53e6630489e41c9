# --- The units that run Envoy ---
# install.conf has a line `proxy=UNIT ADMIN_PORT [PORT,...] ID` for each. Envoy's /ready says LIVE even if it has
# rejected its listeners, so this asks for them and for its counters.

readonly DRAIN_REASON='consulgen restarts the proxy'
readonly DRAIN_SECONDS=10 PROXY_START_SECONDS=20 PROXY_UPDATE_SECONDS=3
readonly PROXY_RECONNECT_SECONDS=45 # Envoy waits up to 30 seconds between its attempts to reach the agent.

# What inspect_proxy has found last. state is down, unknown, disconnected, rejecting or connected. missing has the ports
# without a listener. rejected has the result of list_rejections.
declare -A envoy=()
interrupts_proxy=''           # whether the change restarts one that runs
declare -A working_proxies=() # 1 for each unit that had its agent and its listeners before the change

read_http_body() { # from a response on standard input. False unless that is complete, and has the status 200.
    local line chunk is_chunked=''
    read -r line && [[ $line == 'HTTP/1.1 200 '* ]] || return 1
    until [[ $line == $'\r' ]]; do
        read -r line || return 1
        if [[ ${line,,} == 'transfer-encoding: chunked'* ]]; then is_chunked=1; fi
    done
    if [[ ! $is_chunked ]]; then
        cat
        return
    fi
    while read -r line && [[ $line =~ ^[0-9a-fA-F]{1,7} ]]; do
        if [[ ${BASH_REMATCH[0]} == 0 ]]; then return 0; fi
        read -rN $((16#${BASH_REMATCH[0]})) chunk && read -r _ || return 1
        printf %s "$chunk"
    done
    return 1
}

ask_envoy() { # ADMIN-PORT PATH. Envoy refuses HTTP/1.0, and a host needs no curl.
    local request="GET $2 HTTP/1.1"$'\r\nHost: localhost\r\nConnection: close\r\n\r\n'
    # shellcheck disable=SC2016 # The other shell expands it.
    local exchange='exec 4<>"/dev/tcp/127.0.0.1/$0" && printf %s "$1" >&4 && exec cat <&4'
    read_http_body < <(exec timeout 5 bash -c "$exchange" "$1" "$request" 2>/dev/null 3>&- 9>&-)
}

unit_listens() { # NAME PORT
    local pid
    for pid in $(ss -Hltnp "sport = :$2" | grep -oE 'pid=[0-9]+'); do
        if grep -qsF "/$1" "/proc/${pid#pid=}/cgroup"; then return 0; fi
    done
    return 1
}

list_rejections() { # STATS: prints "NAME=COUNT," for each counter of rejected updates that isn't 0
    local line
    while read -r line; do
        [[ $line =~ ^(.+)\.update_rejected:\ ([1-9][0-9]*)$ ]] || continue
        printf '%s=%s,' "${BASH_REMATCH[1]//[![:alnum:].-]/_}" "${BASH_REMATCH[2]}"
    done <<<"$1"
}

has_rejected_listener() { [[ ${envoy[rejected]} == *listener_manager.lds=* ]]; }

inspect_proxy() { # UNIT ADMIN-PORT PORTS: sets envoy
    local query='/stats?filter=update_rejected|connected_state' stats earlier listeners port closed=()
    envoy=([state]=down [missing]='' [rejected]='')
    unit_listens "$1" "$2" || return 0
    envoy[state]=unknown
    stats=$(ask_envoy "$2" "$query") || return 0
    [[ $stats == *listener_manager.lds.update_rejected:* ]] || return 0
    earlier=$(list_rejections "$stats")
    if [[ $earlier ]]; then # Consul sends a rejected cluster again and again, until its cause is gone.
        sleep 1
        stats=$(ask_envoy "$2" "$query") || return 0
        envoy[rejected]=$(list_rejections "$stats")
    fi
    listeners=$(ask_envoy "$2" /listeners) || return 0 # a line NAME::ADDRESS:PORT for each
    [[ ! $listeners || $listeners == *::* ]] || return 0
    case $stats in
        *'control_plane.connected_state: 1'*) envoy[state]=connected ;;
        *'control_plane.connected_state: 0'*) envoy[state]=disconnected ;;
        *) return 0 ;;
    esac
    if [[ ${envoy[rejected]} != "$earlier" ]]; then envoy[state]=rejecting; fi
    for port in ${3//[^0-9]/ }; do
        if [[ $listeners$'\n' != *":$port"$'\n'* ]]; then closed+=("$port"); fi
    done
    envoy[missing]=${closed[*]}
}

proxy_works() { [[ ${envoy[state]} == connected && ! ${envoy[missing]} ]]; }

await_proxy() { # UNIT ADMIN-PORT PORTS, after its start: until it is ready, or waiting doesn't help
    local deadline=$((SECONDS + PROXY_START_SECONDS))
    while inspect_proxy "$@" && ((SECONDS < deadline)) && ! has_rejected_listener; do
        if proxy_works && [[ $(ask_envoy "$2" /ready) == LIVE ]]; then return; fi
        sleep 0.5
    done
}

find_listener_error() { # ADMIN-PORT: why Envoy has last rejected a listener. The text can outlast its cause.
    local mask=name,error_state.details,error_state.last_update_attempt
    ask_envoy "$1" "/config_dump?resource=dynamic_listeners&mask=$mask" |
        sed -n 's/^ *"details": "\(.*\)",\?$/\1/p' | tail -n 1
}

find_proxy_log_line() { # UNIT. Only the log says why Envoy has rejected a cluster, a route or a certificate.
    local log
    log=$(journalctl -n 200 -o cat --no-pager "_SYSTEMD_UNIT=$1")
    if [[ ${envoy[rejected]} && $log == *rejected* ]]; then log=$(grep rejected <<<"$log"); fi
    hide_secrets "${log##*$'\n'}"
}

report_proxy() { # UNIT ADMIN-PORT, after inspect_proxy. The engine's hosts/proxy_status.py reads it.
    local invocation
    invocation=$(systemctl show -p InvocationID -- "$1")
    report proxy "$1 ${envoy[state]} $invocation ${envoy[rejected]:--} ${envoy[missing]}"
    if has_rejected_listener; then report proxy_error "$1 $(find_listener_error "$2")"; fi
    if ! proxy_works || [[ ${envoy[rejected]} ]]; then
        report proxy_log "$1 $(find_proxy_log_line "$1")"
    fi
}

read_maintenance() { # ID: prints the check that the agent has saved, if the service is in maintenance
    grep -rhsF "\"CheckID\":\"_service_maintenance:$1\"" "$data_dir/checks" || true
}

set_proxy_maintenance() { # ID OPTION... of `consul maint`. The agent already runs with the new files.
    local -A installed=([api]=${conf[api]} [ca]=${conf[ca]-} [cert]=${conf[cert]-} [key]=${conf[key]-})
    CONSUL_HTTP_TOKEN=$(find_agent_token) ask_agent 20 maint "-service=$1" "${@:2}"
}

is_proxy() { [[ $'\n'${conf[proxy]-} == *$'\n'"$1 "* ]]; } # UNIT

# A new port is no drift, because Envoy gets it later in the run. But once Envoy has rejected a listener, only a restart
# is sure to open it. A proxy with all of its listeners stays, whatever it rejects: it may not start again.
compare_listeners() { # UNIT PORTS, after inspect_proxy
    local name ports old_ports='' port
    while read -r name _ ports _; do
        if [[ $name == "$1" ]]; then old_ports=$ports; fi
    done <<<"${installed[proxy]-}"
    if [[ $2 != "$old_ports" ]]; then add_problem "the ports of $1 change to $2"; fi
    if [[ ${envoy[state]} == connected ]]; then working_proxies[$1]=1; fi
    for port in ${envoy[missing]}; do
        if [[ ${old_ports//[^0-9]/ } == *" $port "* ]]; then
            add_drift "$1 doesn't listen on port $port"
            working_proxies[$1]=''
            stale_units[$1]=1
        elif has_rejected_listener; then
            stale_units[$1]=1
        fi
    done
}

compare_proxies() {
    local name admin ports id
    [[ $has_service_manager ]] || return 0
    while read -r name admin ports id; do
        [[ $name && ${installed[extra_unit]-} == *"$name "* ]] || continue
        inspect_proxy "$name" "$admin" "$ports"
        report_proxy "$name" "$admin"
        compare_listeners "$name" "$ports"
        if [[ ${envoy[state]} == down && ! ${stale_units[$name]-} ]]; then
            add_drift "$name doesn't listen on its admin port"
            stale_units[$name]=1
        fi
        if [[ $(read_maintenance "$id") == *"$DRAIN_REASON"* ]]; then add_drift "$id is still in maintenance"; fi
        if [[ ${stale_units[$name]-} ]]; then
            report restarts_proxy "$name"
            if [[ ${envoy[state]} != down ]]; then
                interrupts_proxy=1
                report interrupts_proxy "$id"
            fi
        fi
    done <<<"${conf[proxy]-}"
}

restart_proxy() { # UNIT ADMIN-PORT PORTS ID: callers first move to other instances
    local answer was_running=''
    keep_turn
    if unit_listens "$1" "$2"; then
        was_running=1
        answer=$(set_proxy_maintenance "$4" -enable -reason "$DRAIN_REASON") ||
            report_each manual "Check the callers of $4, which restarted without maintenance mode: ${answer%%$'\n'*}"
        sleep $DRAIN_SECONDS
    fi
    start_extra_unit "$1" || fail_change "$(describe_unit_failure "$1")"
    if [[ $was_running ]]; then await_proxy "$1" "$2" "$3"; fi
}

end_proxy_maintenance() { # ID. Consul keeps the reason of a maintenance that somebody else had started, so that stays.
    local answer
    [[ $(read_maintenance "$1") == *"$DRAIN_REASON"* ]] || return 0
    answer=$(set_proxy_maintenance "$1" -disable) || fail "can't end the maintenance of $1: $answer"
}

start_proxies() { # after the agent has their new definitions, because a new unit may not allow the old ones
    local name admin ports id
    while read -r name admin ports id; do
        [[ $name ]] || continue
        if [[ ${stale_units[$name]-} ]]; then restart_proxy "$name" "$admin" "$ports" "$id"; fi
        end_proxy_maintenance "$id"
    done <<<"${conf[proxy]-}"
}

# After a rollback. Consul doesn't send a listener again that Envoy has closed during a rejected update.
reopen_listeners() {
    local name admin ports id
    local -A conf=()
    read_settings "$record" conf
    [[ $has_service_manager && ${conf[proxy]-} ]] || return 0
    sleep $PROXY_UPDATE_SECONDS
    while read -r name admin ports id; do
        inspect_proxy "$name" "$admin" "$ports"
        if [[ ${envoy[missing]} ]]; then restart_proxy "$name" "$admin" "$ports" "$id"; fi
        end_proxy_maintenance "$id"
    done <<<"${conf[proxy]-}"
}

describe_proxy() { # UNIT
    echo "$1 is ${envoy[state]/rejecting/rejecting its updates}${envoy[missing]:+, and lacks port ${envoy[missing]}}."
}

check_proxy() { inspect_proxy "$@" && proxy_works; } # UNIT ADMIN-PORT PORTS

has_proxy_recovered() { # UNIT ADMIN-PORT PORTS
    keep_turn
    check_proxy "$@"
}

require_recovered_proxies() { # before the next host gets its turn
    local name admin ports
    while read -r name admin ports _; do
        [[ $name && ${working_proxies[$name]-} ]] || continue
        retry $PROXY_RECONNECT_SECONDS has_proxy_recovered "$name" "$admin" "$ports" ||
            fail_change "$(describe_proxy "$name") It says: $(find_proxy_log_line "$name")"
    done <<<"${conf[proxy]-}"
}

# No engine asks the proxies of an export. A new one can't work before `consulgen apply` has created its token.
require_working_proxies() {
    local name admin ports
    [[ ${conf[is_export]-} && $has_service_manager ]] || return 0
    while read -r name admin ports _; do
        [[ $name && ${installed[extra_unit]-} == *"$name "* ]] || continue
        retry $PROXY_START_SECONDS check_proxy "$name" "$admin" "$ports" ||
            fail "the files are installed, but $(describe_proxy "$name") It says: $(find_proxy_log_line "$name")
If its configuration entries or its token are new, run 'consulgen apply'."
    done <<<"${conf[proxy]-}"
}

run_proxies() {
    local name admin ports wrong_envoy failing=()
    wrong_envoy=$(list_wrong_envoy) # The proxies that still run wouldn't start again.
    report_each lacks "$wrong_envoy" "$node: lacks "
    while read -r name admin ports _; do
        [[ $name ]] || continue
        inspect_proxy "$name" "$admin" "$ports"
        report_proxy "$name" "$admin"
        proxy_works || failing+=("$(describe_proxy "$name")")
    done <<<"${conf[proxy]-}"
    report_summary "${failing[*]:-each proxy has its listeners}"
    if [[ ${failing[*]}$wrong_envoy ]]; then exit 3; fi
}
