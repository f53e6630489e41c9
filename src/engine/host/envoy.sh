# Reads the status of an Envoy proxy from its admin port, and reports it. Nothing here changes the host.
# Envoy's /ready says LIVE even if it has rejected its listeners, so the status comes from its listeners and counters.
#
# In the arguments, `name` is the proxy's systemd unit, and `ports` are those that it must open, such as [9191,21000].
#
# Globals read: conf (install.conf), node

# The result of the last read_proxy_status. Its keys are:
#   state     down, unknown, disconnected (from the agent), rejecting (the agent's updates) or connected
#   missing   the ports without a listener, separated by spaces
#   rejected  "NAME=COUNT," for each kind of update that Envoy has ever rejected
declare -A envoy=()

# Prints the body of the HTTP response on standard input. Returns false unless it is complete and has the status 200.
read_http_body() {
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
    # Each chunk follows a line with its length in hexadecimal. The length 0 ends the body.
    while read -r line && [[ $line =~ ^[0-9a-fA-F]{1,7} ]]; do
        if [[ ${BASH_REMATCH[0]} == 0 ]]; then return 0; fi
        read -rN $((16#${BASH_REMATCH[0]})) chunk && read -r _ || return 1
        printf %s "$chunk"
    done
    return 1
}

# Prints a page of Envoy's admin API. It uses bash's /dev/tcp, so that hosts need no curl. Envoy refuses HTTP/1.0.
read_admin_page() {
    local admin_port=$1 path=$2
    local request="GET $path HTTP/1.1"$'\r\nHost: localhost\r\nConnection: close\r\n\r\n'
    # shellcheck disable=SC2016 # The shell that `timeout` starts expands these arguments.
    local send='exec 4<>"/dev/tcp/127.0.0.1/$1" && printf %s "$2" >&4 && exec cat <&4'
    read_http_body < <(exec timeout 5 bash --norc -c "$send" bash "$admin_port" "$request" 2>/dev/null 3>&- 9>&-)
}

# Succeeds if a process of this systemd unit listens on the port.
unit_listens() {
    local name=$1 port=$2
    local pid
    for pid in $(ss -Hltnp "sport = :$port" | grep -oE 'pid=[0-9]+'); do
        if grep -qsF "/$name" "/proc/${pid#pid=}/cgroup"; then return 0; fi
    done
    return 1
}

# Prints "NAME=COUNT," for each counter of rejected updates that isn't 0.
list_rejections() {
    local stats=$1
    local line
    while read -r line; do
        # A line looks like "listener_manager.lds.update_rejected: 2".
        [[ $line =~ ^(.+)\.update_rejected:\ ([1-9][0-9]*)$ ]] || continue
        printf '%s=%s,' "${BASH_REMATCH[1]//[![:alnum:].-]/_}" "${BASH_REMATCH[2]}"
    done <<<"$stats"
}

has_rejected_listener() {
    [[ ${envoy[rejected]} == *listener_manager.lds=* ]]
}

# Sets `envoy`. The state stays "unknown" if an answer is missing or has an unexpected form.
read_proxy_status() {
    local name=$1 admin_port=$2 ports=$3
    local query='/stats?filter=update_rejected|connected_state' stats earlier listeners port closed=()
    envoy=([state]=down [missing]='' [rejected]='')
    unit_listens "$name" "$admin_port" || return 0
    envoy[state]=unknown
    stats=$(read_admin_page "$admin_port" "$query") || return 0
    [[ $stats == *listener_manager.lds.update_rejected:* ]] || return 0
    earlier=$(list_rejections "$stats")
    # Consul repeats a rejected update until its cause is gone. So only a counter that still grows shows a problem.
    if [[ $earlier ]]; then
        sleep 1
        stats=$(read_admin_page "$admin_port" "$query") || return 0
        envoy[rejected]=$(list_rejections "$stats")
    fi
    listeners=$(read_admin_page "$admin_port" /listeners) || return 0 # Each line is NAME::ADDRESS:PORT.
    [[ ! $listeners || $listeners == *::* ]] || return 0
    case $stats in
        *'control_plane.connected_state: 1'*) envoy[state]=connected ;;
        *'control_plane.connected_state: 0'*) envoy[state]=disconnected ;;
        *) return 0 ;;
    esac
    if [[ ${envoy[rejected]} != "$earlier" ]]; then envoy[state]=rejecting; fi
    for port in ${ports//[^0-9]/ }; do
        if [[ $listeners$'\n' != *":$port"$'\n'* ]]; then closed+=("$port"); fi
    done
    envoy[missing]=${closed[*]}
}

is_proxy_status_healthy() {
    [[ ${envoy[state]} == connected && ! ${envoy[missing]} ]]
}

# Usage: check_proxy NAME ADMIN_PORT PORTS
# Reads the proxy's status, and succeeds if it is healthy.
check_proxy() {
    read_proxy_status "$@" && is_proxy_status_healthy
}

# Prints why Envoy has last rejected a listener. Envoy can keep that text after the cause is gone.
read_listener_error() {
    local admin_port=$1
    local mask=name,error_state.details,error_state.last_update_attempt
    # sed prints TEXT for each line `"details": "TEXT",`.
    read_admin_page "$admin_port" "/config_dump?resource=dynamic_listeners&mask=$mask" |
        sed -n 's/^ *"details": "\(.*\)",\?$/\1/p' | tail -n 1
}

# Prints the last relevant line of the log. Only the log says why Envoy has rejected a cluster, route or certificate.
read_proxy_log_line() {
    local name=$1
    local log
    log=$(journalctl -n 200 -o cat --no-pager "_SYSTEMD_UNIT=$name")
    if [[ ${envoy[rejected]} && $log == *rejected* ]]; then log=$(grep rejected <<<"$log"); fi
    hide_secrets "${log##*$'\n'}"
}

describe_proxy_status() {
    local name=$1
    local state_text=${envoy[state]/rejecting/rejecting its updates}
    echo "$name is $state_text${envoy[missing]:+, and lacks port ${envoy[missing]}}."
}

# Reports the status that was read last. The engine parses these lines in proxy_status.py.
report_proxy_status() {
    local name=$1 admin_port=$2
    local invocation
    invocation=$(systemctl show -p InvocationID -- "$name")
    report proxy "$name ${envoy[state]} $invocation ${envoy[rejected]:--} ${envoy[missing]}"
    if has_rejected_listener; then
        report proxy_error "$name $(read_listener_error "$admin_port")"
    fi
    if ! is_proxy_status_healthy || [[ ${envoy[rejected]} ]]; then
        report proxy_log "$name $(read_proxy_log_line "$name")"
    fi
}

# The subcommand proxies.
run_proxies() {
    local name admin_port ports wrong_envoy failing=()
    wrong_envoy=$(list_wrong_envoy_version) # With a wrong version, running proxies wouldn't start again.
    report_each lacks "$wrong_envoy" "$node: lacks "
    while read -r name admin_port ports _; do
        [[ $name ]] || continue
        read_proxy_status "$name" "$admin_port" "$ports"
        report_proxy_status "$name" "$admin_port"
        is_proxy_status_healthy || failing+=("$(describe_proxy_status "$name")")
    done <<<"${conf[proxy]-}"
    report_summary "${failing[*]:-each proxy has its listeners}"
    if [[ ${failing[*]}$wrong_envoy ]]; then exit $EXIT_DIFFERS; fi
}
