# Keeps our file for dnsmasq from breaking name resolution for the host and its containers.
#
# That file has `bind-interfaces`. dnsmasq then opens port 53 on each address that exists at its start. It misses a
# bridge that appears later, and doesn't start if another program has the port on one address, as Podman's resolver has
# on its networks. Without that line, it opens the port on all addresses at once. Tried with dnsmasq 2.90 and 2.91.
#
# Globals read: conf (install.conf), installed (the record of the last run), stale_units (the units to restart),
#   changed_files, has_service_manager, removed_files, source_of

readonly CONTAINER_BRIDGE='@(docker*|br-*|podman*|cni*|nomad)'
readonly USE_FIXED_ADDRESS='Give containers an address on lo instead, as docs/integrations/dns.md shows.'

# Prints the lines that choose dnsmasq's addresses, as they are after this run.
list_dnsmasq_options() {
    local path files=()
    for path in /etc/dnsmasq.conf /etc/dnsmasq.d/*; do
        # dnsmasq skips the copies that editors and package managers leave.
        case $path in
            *~ | *.dpkg-* | *.rpm*) continue ;;
        esac
        if [[ -f $path ]] && ! contains "$path" "${changed_files[@]}" "${removed_files[@]}"; then files+=("$path"); fi
    done
    for path in "${changed_files[@]}"; do
        if [[ $path == /etc/dnsmasq.@(conf|d/*) ]]; then files+=("${source_of[$path]}"); fi
    done
    sed -E 's/#.*//; s/[[:space:]]//g' /dev/null "${files[@]}" |
        grep -E '^(bind-(interfaces|dynamic)|(except-)?interface=|listen-address=|port=)' || true
}

# Prints "ADDRESS PID PROGRAM" for each socket on UDP port 53.
list_dns_listeners() {
    local endpoint users address pattern='"([^"]*)",pid=([0-9]+)'
    while read -r _ _ _ endpoint _ users; do
        # An endpoint looks like 127.0.0.53%lo:53 or [::1]:53.
        address=${endpoint%:*}
        address=${address%\%*}
        if [[ $users =~ $pattern ]]; then echo "${address//[][]/} ${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"; fi
    done < <(ss -Hlunp 'sport = :53')
}

# Prints the addresses on which the unit dnsmasq listens now. 0.0.0.0 stands for all.
list_dnsmasq_addresses() {
    local address pid main_pid
    main_pid=$(systemctl show -p MainPID --value dnsmasq.service)
    while read -r address pid _; do
        if [[ $pid == "$main_pid" ]]; then echo "$address"; fi
    done < <(list_dns_listeners)
}

# Prints the network interface that has the address, or nothing.
read_interface_of() {
    local address=$1 name=''
    read -r _ name _ < <(ip -o address show to "$address" 2>/dev/null) || true
    echo "$name"
}

# Succeeds if these options make dnsmasq serve this address of this interface.
dnsmasq_serves() {
    local options=$1 address=$2 interface=$3
    local key values value is_restricted='' is_named=''
    [[ $interface ]] || return 1
    while IFS='=' read -r key values; do
        if [[ $key == @(interface|listen-address) ]]; then is_restricted=1; fi
        while read -r value; do
            # shellcheck disable=SC2053,SC2254 # An interface's name can end with a wildcard.
            case $key in
                except-interface) if [[ $interface == $value ]]; then return 1; fi ;;
                interface) if [[ $interface == $value || $interface == lo ]]; then is_named=1; fi ;;
                listen-address) if [[ $address == "$value" ]]; then is_named=1; fi ;;
            esac
        done <<<"${values//,/$'\n'}"
    done <<<"$options"
    [[ $is_named || ! $is_restricted ]]
}

# Succeeds if this run restarts dnsmasq, because it adds, changes or removes one of its files.
restarts_dnsmasq() {
    [[ $has_service_manager && ${stale_units[dnsmasq.service]-} ]]
}

# Fails if dnsmasq runs now, and wouldn't start again because another program has port 53.
refuse_dnsmasq_conflict() {
    local options current main_pid address pid program
    main_pid=$(systemctl show -p MainPID --value dnsmasq.service)
    [[ $main_pid != 0 ]] || return 0
    options=$(list_dnsmasq_options)
    mapfile -t current < <(list_dnsmasq_addresses)
    # dnsmasq may use another port, and with bind-dynamic it skips an address that is taken.
    [[ ${current[*]} && $options != *bind-dynamic* ]] || return 0
    while read -r address pid program; do
        if [[ $pid == "$main_pid" ]] || contains "$address" "${current[@]}"; then continue; fi
        if [[ $options == *bind-interfaces* ]]; then
            dnsmasq_serves "$options" "$address" "$(read_interface_of "$address")" || continue
        elif contains 0.0.0.0 "${current[@]}"; then
            continue
        fi
        fail "dnsmasq would not start again, because $program has port 53 of $address. Nothing was changed.
Put the lines interface=lo and bind-interfaces into a file of your own in /etc/dnsmasq.d. dnsmasq then no longer serves
other machines. If the host doesn't need dnsmasq, stop it."
    done < <(list_dns_listeners)
}

# Notes the bridges of containers on which dnsmasq answers today, but may not after a reboot.
compare_dnsmasq_bridges() {
    local options interface address
    options=$(list_dnsmasq_options)
    [[ $options == *bind-interfaces* && $(list_dnsmasq_addresses) == *0.0.0.0* ]] || return 0
    while read -r _ interface _ address _; do
        # shellcheck disable=SC2053 # It is a pattern.
        if [[ $interface == $CONTAINER_BRIDGE ]] && dnsmasq_serves "$options" "${address%/*}" "$interface"; then
            add_problem "after a reboot, dnsmasq misses $interface, so containers that ask ${address%/*} resolve no \
name. $USE_FIXED_ADDRESS"
        fi
    done < <(ip -4 -o address show)
}

# Prints the cause and the fix if Docker gives its containers an address of a bridge on which no resolver listens.
list_docker_dns_failure() {
    local text servers address interface pattern='"dns"[[:space:]]*:[[:space:]]*\[([^]]*)\]'
    [[ $has_service_manager && ${conf[dns_forward]-} == 'dnsmasq '* ]] || return 0
    read_text /etc/docker/daemon.json text
    [[ $text =~ $pattern ]] || return 0
    servers=${BASH_REMATCH[1]//[\",]/ }
    for address in $servers; do
        interface=$(read_interface_of "$address")
        # shellcheck disable=SC2053 # It is a pattern.
        [[ $interface == $CONTAINER_BRIDGE ]] || continue
        if ! grep -qE "^($address|0\.0\.0\.0) " <<<"$(list_dns_listeners)"; then
            echo "Docker's containers ask $address for names, but dnsmasq has started before $interface existed." \
                "Restart dnsmasq, which helps until the next reboot. $USE_FIXED_ADDRESS"
        fi
    done
}
