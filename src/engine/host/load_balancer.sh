# Runs HAProxy, nginx and keepalived beside the other programs of a machine. Before a change, it refuses to take a port
# or an address from one of them. After a change, it requires proof that the proxy uses the new files.
# nginx.sh has what applies only to nginx, which also serves the site of an agent.
#
# Globals read: conf (install.conf), process (PID:START_TIME of the running service),
#   stale_units (the units to restart), has_service_manager, old_service, planned_action, role, service,
#   service_manager, work_dir

readonly KEEPALIVED_UNIT=consul-keepalived.service
readonly PROXY_RELOAD_SECONDS=15

proxy_error='' # why the last start or reload of a proxy has failed

# Usage: get_proxy_service SOFTWARE VARIABLE
# Sets the variable to the unit that runs nginx or haproxy. HAProxy gets an instance of its own, and nginx is shared.
get_proxy_service() {
    if [[ $1 == haproxy ]]; then printf -v "$2" consul-haproxy; else printf -v "$2" %s "$1"; fi
}

# Succeeds if this run starts or reloads a proxy.
changes_proxy() {
    [[ ($role == load_balancer && $planned_action) || ${stale_units[nginx.service]-} ]]
}

# Ends the script if the change would harm another site or program of this machine.
validate_proxy() {
    [[ $has_service_manager ]] || return 0
    if [[ ${conf[vip]-} && ${stale_units[$KEEPALIVED_UNIT]-} ]]; then refuse_keepalived_conflict; fi
    changes_proxy || return 0
    refuse_taken_ports
    if [[ ${conf[nginx_file]-} ]]; then validate_nginx; fi
}

# Prints the IP addresses of a DNS name, or the argument itself if it is an IP address.
list_ip_addresses() {
    local name=$1 address
    while read -r address _; do
        echo "$address"
    done < <(getent ahosts "$name" || echo "$name")
}

# Succeeds if a process of the unit has one of the sockets in this output of `ss -p`.
is_socket_of_unit() {
    local sockets=$1 name=$2 groups
    while [[ $sockets =~ pid=([0-9]+)(.*) ]]; do
        sockets=${BASH_REMATCH[2]}
        read_text "/proc/${BASH_REMATCH[1]}/cgroup" groups
        if [[ $groups == *"/$name.service"@($'\n'|/)* ]]; then return 0; fi
    done
    return 1
}

# Fails if another program listens where the proxy must. Two instances of HAProxy would even share a port, and each
# would get half of its connections. validate_nginx finds the conflicts with the other sites in nginx itself.
refuse_taken_ports() {
    local protocol address port socket taken_address addresses
    while read -r protocol address port; do
        [[ $port ]] || continue
        mapfile -t addresses < <(list_ip_addresses "$address")
        # A line looks like: LISTEN 0 511 10.0.0.1:80 0.0.0.0:* users:(("nginx",pid=12,fd=6))
        while read -r _ _ _ taken_address _ socket; do
            taken_address=${taken_address%:*}
            taken_address=${taken_address%\%*}
            taken_address=${taken_address//[][]/}
            if ! do_addresses_overlap "$taken_address" "${addresses[@]}"; then continue; fi
            if [[ ${conf[nginx_file]-} ]] && is_socket_of_unit "$socket" nginx; then continue; fi
            # The old proxy gives up its ports before the new one starts.
            if [[ $role == load_balancer ]] && is_socket_of_unit "$socket" "$old_service"; then continue; fi
            [[ $socket =~ \"([^\"]+)\" ]] || true
            fail "${BASH_REMATCH[1]:-another program} already listens on ${protocol^^} port $port. Nothing was changed.
Stop that program, or choose another port with $(name_port_keys).$(explain_redirect "$port")"
        done < <(ss -Hlnp "--$protocol" "sport = :$port")
    done <<<"${conf[binds]-}"
}

name_port_keys() {
    if [[ $role != load_balancer ]]; then
        echo site.listen
    elif [[ ${conf[site]-} ]]; then
        echo "site.listen, or the load balancer's agent.ports"
    else
        echo "the load balancer's agent.ports"
    fi
}

# Usage: do_addresses_overlap ADDRESS OTHER_ADDRESS...
# Succeeds if two sockets with the same port can't both have these addresses. ss prints * for IPv4 and IPv6 together.
do_addresses_overlap() {
    local first=$1 second
    for second in "${@:2}"; do
        if [[ $first == "$second" || $first == '*' ]]; then return 0; fi
        if [[ $first == *:* && $second == *:* && ($first == :: || $second == ::) ]]; then return 0; fi
        if [[ $first$second != *:* && ($first == 0.0.0.0 || $second == 0.0.0.0) ]]; then return 0; fi
    done
    return 1
}

# Fails if the team's keepalived has our address, or our router ID. It would take our advertisements for those of its
# own peers, and could give up its address.
refuse_keepalived_conflict() {
    local id address address_line file
    systemctl is-active --quiet keepalived || systemctl is-enabled --quiet keepalived 2>/dev/null || return 0
    while read -r id address; do
        # The address starts a line, or follows "virtual_ipaddress {".
        address_line="^([^#!]*virtual_ipaddress[^#!]*\\{)?[[:space:]]*${address//./\\.}([/}[:space:]]|\$)"
        while IFS= read -r file; do
            if is_installed_file "$file"; then
                continue # This change removes it, and stops the keepalived that has read it.
            elif grep -qE "^[^#!]*virtual_router_id[[:space:]]+$id([^0-9]|\$)" "$file"; then
                fail "$file has virtual_router_id $id, which follows from the vip $address. Nothing was changed.
Change that ID, or choose a vip that ends with another number."
            elif grep -qE "$address_line" "$file"; then
                fail "$file already has the address $address. Nothing was changed. Remove it there, or change vip."
            fi
        done < <(find -L /etc/keepalived -path /etc/keepalived/consul -prune -o -name '*.conf' -type f -print)
    done <<<"${conf[vip]}"
}

# Prints the ID of each child of a process.
list_child_processes() {
    local parent=$1
    grep -lsx "PPid:[[:space:]]*$parent" /proc/[0-9]*/status | cut -d / -f 3 || true
}

# Reloads nginx or HAProxy, and waits for a new worker process. Both accept the signal, and keep their old workers
# without an exit code if they can't use the new files, such as for a port that is taken. Sets proxy_error.
reload_proxy() {
    local name=$1 master old_workers deadline=$((SECONDS + PROXY_RELOAD_SECONDS))
    master=$(systemctl show -p MainPID --value "$name")
    old_workers=$(list_child_processes "$master")
    if systemctl reload "$name" 2>/dev/null; then
        while ((SECONDS < deadline)); do
            if [[ $(subtract_lines "$(list_child_processes "$master")" "$old_workers") ]]; then return 0; fi
            sleep 0.2
        done
    fi
    proxy_error="It keeps its old configuration. $(describe_proxy_log "$name")"
    return 1
}

# Starts or restarts a proxy. Sets proxy_error.
restart_proxy() {
    local name=$1
    if systemctl restart "$name" 2>/dev/null; then return 0; fi
    proxy_error=$(describe_proxy_log "$name")
    return 1
}

describe_proxy_log() {
    local name=$1 log
    log=$(journalctl -u "$name" --since "-$((SECONDS + 2))s" -o cat --no-pager)
    # A running nginx writes its errors only to its own log.
    if [[ $name == nginx && -f $NGINX_ERROR_LOG && $NGINX_ERROR_LOG -nt $work_dir ]]; then
        log+=$'\n'$(tail -n 200 "$NGINX_ERROR_LOG" | grep -F '[emerg]' | tail -n 2 || true)
    fi
    describe_log "$log"
}

# Makes the proxy of a load balancer use the installed files. Prints the cause if that fails.
activate_load_balancer() {
    local action=$1 status=0
    if [[ $action == restart ]]; then enable_service; fi
    if [[ $service_manager == nginx ]]; then
        reload_or_start_nginx || status=1
    else
        "${action}_proxy" "$service" || status=1
    fi
    read_process
    if ((status != 0)); then echo "$proxy_error"; fi
    return $status
}

# Ends the script, which rolls back, unless the load balancer, its shared address and the sites work after a change.
require_working_load_balancer_and_sites() {
    if [[ $role == load_balancer ]] && ! retry 10 is_listening; then
        fail_change "$service doesn't listen on all of its ports: ${conf[listens]//$'\n'/, }."
    fi
    if [[ ${conf[vip]-} && ${stale_units[$KEEPALIVED_UNIT]-} ]]; then
        sleep 2 # keepalived reads its files after it has started.
        systemctl is-active --quiet $KEEPALIVED_UNIT || fail_change "$(describe_unit_failure $KEEPALIVED_UNIT)"
    fi
    if [[ ${conf[site]-} ]] && { changes_proxy || [[ $planned_action ]]; } && ! retry 30 do_sites_work; then
        fail_change "$(describe_site_failure)"
    fi
}
