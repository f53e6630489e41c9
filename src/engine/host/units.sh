# Manages the systemd units that a host has besides its main service, and loads the firewall, which is one of them.
#
# install.conf has a line extra_unit=NAME KIND for each. The kinds are:
#   dedicated  The unit exists only for our files, like a proxy. It stops when they are removed.
#   shared     The unit belongs to another package, like a DNS resolver. It restarts when our files are removed.
#              nginx only ever reloads.
#   oneshot    systemd-sysctl, which applies its files at boot. The script runs its program for our files only.
#
# Globals read: installed (the record of the last run), option (the command line),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), has_service_manager,
#   is_copy, old_service, old_service_manager, service, service_manager, state_dir, unit
# Globals set: conf (install.conf), stale_units (the units to restart), changed_files

failed_unit='' # the unit that restart_shared_units couldn't start again
sysctl_error='' # what apply_kernel_settings couldn't set

# The subcommand firewall installs and loads only the firewall's rules.
run_firewall() {
    if is_other_host_installed; then fail_for_other_host; fi
    if [[ ${conf[firewall]-} ]]; then
        add_wanted_files
        changed_files=("${conf[firewall_rules]}")
        validate_firewall
        write_changed_files
    fi
    load_firewall_and_report
}

# The subcommand admit is for a host that the inventory no longer has. New hosts must reach it until it has left.
run_admit() {
    use_installed_service_or_exit
    conf[firewall]=${installed[firewall]}
    conf[firewall_name]=${installed[firewall_name]}
    conf[firewall_script]=${installed[firewall_script]-}
    load_firewall_and_report
}

load_firewall_and_report() {
    refuse_flushed_firewalld
    if [[ $has_service_manager && ${conf[firewall]-} ]]; then
        load_firewall 2>/dev/null || fail "$(describe_unit_failure "$unit-firewall.service")"
        report_summary 'firewall rules loaded'
    else
        report_summary 'no firewall to load'
    fi
}

# Prints a line for sh that succeeds if the kernel has our rules. ufw and firewalld still list rules that another tool
# has flushed. The record has this line too, because `consulgen status` runs it on each server.
print_firewall_test() {
    local name=${conf[firewall_name]-}
    case ${conf[firewall]-} in
        nftables) echo "nft list chain inet $name input | grep -q -e dport -e iif" ;;
        ufw)
            echo -n 'iptables -w -C INPUT -j ufw-before-input'
            if opens_no_port; then echo; else echo ' && ufw status | grep -q ALLOW'; fi
            ;;
        firewalld)
            # firewalld uses nftables or iptables, and also works on a host without the command nft.
            if command -v nft >/dev/null; then
                echo -n "{ nft list table inet firewalld || iptables -w -S; } | grep -qE '(jump|-j) .*_allow' && "
            fi
            echo -n "${conf[firewall_script]@Q} list"
            if opens_no_port; then echo; else echo ' | grep -q rule'; fi
            ;;
    esac
}

# Whether the installed file for ufw or firewalld has no rule, as on a load balancer with only a site.
opens_no_port() {
    [[ -f ${conf[firewall_rules]-} ]] && ! grep -qE '<rule|^allow ' "${conf[firewall_rules]}"
}

is_firewall_loaded() {
    "$BASH" -c "$(print_firewall_test)" &>/dev/null
}

# Whether firewalld runs, but another tool has removed its table. A reload then fails halfway (tried with 1.3.3).
is_firewalld_flushed() {
    command -v nft && systemctl is-active firewalld || return 1
    ! grep -q '^FirewallBackend=iptables' /etc/firewalld/firewalld.conf && ! nft list table inet firewalld
} &>/dev/null

refuse_flushed_firewalld() {
    if [[ $has_service_manager && ${conf[firewall]-} == firewalld ]] && is_firewalld_flushed; then
        fail 'another tool has flushed the rules of firewalld. Run: systemctl restart firewalld'
    fi
}

# Prints a checksum of the loaded rules, and the addresses of --admit. If either changes, the rules must be loaded
# again.
read_firewall_fingerprint() {
    case ${conf[firewall]} in
        nftables) nft --stateless list table inet "${conf[firewall_name]}" ;;
        ufw) ufw status verbose | grep -e ^Status -e ^Default && "${conf[firewall_script]}" list ;;
        firewalld) "${conf[firewall_script]}" list ;;
    esac 2>&1 | cksum || true
    echo "admit=${option[admit]-}"
}

# Loads the installed rules, adds temporary rules for the addresses of --admit, and saves the fingerprint of the result.
load_firewall() {
    local name=$unit-firewall.service addresses address family
    IFS=, read -ra addresses <<<"${option[admit]-}"
    systemctl enable --quiet "$name" 2>/dev/null || return 1
    systemctl reload-or-restart "$name" || return 1
    if [[ ${conf[firewall]} == nftables ]]; then
        for address in "${addresses[@]}"; do
            family=ip
            if [[ $address == *:* ]]; then family=ip6; fi
            nft insert rule inet "${conf[firewall_name]}" input $family saddr "$address" accept || return 1
        done
    elif ((${#addresses[@]} > 0)); then
        "${conf[firewall_script]}" load "${addresses[@]}" >/dev/null || return 1
    fi
    read_firewall_fingerprint >"$state_dir/$unit.firewall"
    sync_paths "$state_dir/$unit.firewall"
}

# Succeeds if the host keeps its firewall, but the rules get another name, which follows from that of the unit.
renames_firewall() {
    [[ ${conf[firewall]-} && ${installed[firewall]-} == "${conf[firewall]}" && ${installed[unit]} != "$unit" ]]
}

# Usage: unload_firewall MAP
# Removes the loaded rules that the map's keys firewall, firewall_name and firewall_script describe. Call it before
# their files are removed. With nftables, stopping the unit does that.
unload_firewall() {
    local -n firewall_settings=$1
    local tool=${firewall_settings[firewall]} name=${firewall_settings[firewall_name]}
    local rule script=${firewall_settings[firewall_script]-}
    [[ $has_service_manager ]] || return 0
    if [[ $tool == firewalld && -x $script ]] && systemctl is-active --quiet firewalld && ! is_firewalld_flushed; then
        "$script" unload >/dev/null || fail "firewalld doesn't delete the rules of $name"
    elif [[ $tool == ufw ]]; then
        # After `systemctl stop ufw` or a flush, ufw deletes the rule from its file, but then fails.
        while read -ra rule; do
            ufw --force delete "${rule[@]}" &>/dev/null || true
        done < <(list_ufw_rules "$name")
        [[ ! $(list_ufw_rules "$name") ]] || fail "ufw doesn't delete the rules with the comment '$name'"
    fi
}

list_ufw_rules() {
    local comment=$1
    ufw show added | sed -n "s/^ufw \(.*\) comment '$comment'\$/\1/p"
}

reload_systemd() {
    if [[ -d /run/systemd/system ]]; then systemctl daemon-reload; fi
}

# Enables the unit, and starts or restarts it.
start_extra_unit() {
    local name=$1
    if [[ $name == "$unit-firewall.service" ]]; then
        load_firewall
    elif [[ $name == systemd-sysctl.service ]]; then
        apply_kernel_settings
    else
        systemctl enable --quiet "$name" && restart_extra_unit "$name"
    fi &>/dev/null
}

# A restart of systemd-sysctl would apply all files again, and undo what programs such as Docker have set since boot.
apply_kernel_settings() {
    local line sysctl_files=()
    # In a rollback, conf is the record, whose lines also end with EFFECT PATH.
    while IFS= read -r line; do
        if [[ $line =~ (^|\ )systemd-sysctl\.service\ (/.*\.conf)$ ]]; then sysctl_files+=("${BASH_REMATCH[2]}"); fi
    done <<<"${conf[file]-}"
    [[ ${sysctl_files[*]} ]] || return 0 # Without an argument, the program applies all files.
    sysctl_error=$(PATH=/usr/lib/systemd:/lib/systemd systemd-sysctl "${sysctl_files[@]}" 2>&1)
}

restart_extra_unit() {
    local name=$1
    if [[ $name == nginx.service ]]; then reload_or_start_nginx; else systemctl restart "$name"; fi
}

# Usage: list_units MAP
# Prints "NAME KIND" for each extra unit in conf or installed. The nginx of a load balancer counts as a shared one.
list_units() {
    local -n host_settings=$1
    echo "${host_settings[extra_unit]-}"
    if [[ ${host_settings[service_manager]-} == nginx ]]; then echo 'nginx.service shared'; fi
}

enable_extra_units_in_image() {
    local name output
    while read -r name _; do
        output=$(systemctl --root "$root/" enable "$name" 2>&1) || fail "cannot enable $name: $output"
    done <<<"${conf[extra_unit]}"
}

# Prints the lines of the first list that the second list lacks.
subtract_lines() {
    local lines=$1 lines_to_omit=$2
    grep -vFx -e "$lines_to_omit" <<<"$lines" || true
}

# Prints the "NAME KIND" lines of the first list that the second lacks. They are from the record and install.conf.
# The unit of another kind of firewall counts as another unit, because only the old one can remove the old rules.
subtract_units() {
    local units=$1 units_to_omit=$2
    if [[ ${installed[firewall]-} != "${conf[firewall]-}" ]]; then
        units_to_omit=${units_to_omit/"$unit-firewall.service dedicated"/}
    fi
    subtract_lines "$units" "$units_to_omit"
}

# Stops and disables the dedicated units of a list of "NAME KIND" lines. Call it before their files are removed.
stop_dedicated_units() {
    local units=$1
    local name kind
    [[ $has_service_manager ]] || return 0
    while read -r name kind; do
        [[ $kind == dedicated ]] || continue
        { systemctl disable --quiet --now "$name" && systemctl reset-failed "$name"; } 2>/dev/null || true
    done <<<"$units"
}

# Restarts the running shared units of a list of "NAME KIND" lines. Call it after their files are removed.
# If one doesn't start again, this sets failed_unit and returns false.
restart_shared_units() {
    local units=$1
    local name kind
    failed_unit=''
    [[ $has_service_manager ]] || return 0
    while read -r name kind; do
        if [[ $kind == shared ]] && systemctl is-active --quiet "$name"; then
            restart_extra_unit "$name" 2>/dev/null || failed_unit=$name
        fi
    done <<<"$units"
    [[ ! $failed_unit ]]
}

# Prints the running units that systemd stops together with the agent, as with Requires=consul.service.
list_running_dependents() {
    local name
    [[ $old_service_manager == systemd ]] || return 0
    for name in $(systemctl show -p RequiredBy,BoundBy,ConsistsOf --value -- "$old_service.service"); do
        if systemctl is-active --quiet -- "$name"; then echo "$name"; fi
    done
}

# Adds to stale_units each unit that is disabled or stopped, and the firewall's unit if its loaded rules differ.
compare_units() {
    local names=() name kind key value loaded
    local -A state=()
    [[ $has_service_manager && ${installed[node]-}$is_copy ]] || return 0
    if [[ $service_manager != @(supervisor|commands) ]]; then names=("$service.service"); fi
    while read -r name kind; do
        if [[ $name && $kind != oneshot && ! ${stale_units[$name]-} ]]; then names+=("$name"); fi
    done <<<"${conf[extra_unit]-}"
    if [[ ! $process ]]; then add_drift "$service is stopped"; fi
    [[ ${names[*]} ]] || return 0
    while IFS='=' read -r key value; do
        if [[ $key ]]; then # An empty line ends the properties of a unit.
            state[$key]=$value
            continue
        fi
        name=${state[Id]}
        if [[ ${state[UnitFileState]} == @(disabled|masked) ]]; then
            add_drift "$name is ${state[UnitFileState]}"
            stale_units[$name]=1
        elif [[ ${state[ActiveState]} != active && $name != @("$service"|"$unit-firewall").service ]]; then
            add_drift "$name is stopped"
            stale_units[$name]=1
        fi
    done < <(systemctl show -p Id,ActiveState,UnitFileState -- "${names[@]}" && echo)
    contains "$unit-firewall.service" "${names[@]}" || return 0
    read_text "$state_dir/$unit.firewall" loaded
    if [[ ${loaded%$'\n'} != "$(read_firewall_fingerprint)" ]] || ! is_firewall_loaded; then
        add_problem 'the loaded firewall rules are out of date'
        report stale_firewall yes
        stale_units[$unit-firewall.service]=1
    fi
}
