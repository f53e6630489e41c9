# --- The firewall, the backup, and other units beside the service ---
# install.conf has a line `extra_unit=NAME KIND` for each. A dedicated unit runs only for us, so it stops when our files
# go. A shared one then restarts. A oneshot unit only applies its files, and doesn't stay active.

describe_unit_failure() { # UNIT
    echo "$1 failed: $(describe_log "$(journalctl -u "$1" --since "-$((SECONDS + 2))s" -o cat --no-pager)")"
}

describe_firewall() { # a checksum of the loaded rules, and the temporary addresses that they must have
    case ${conf[firewall]} in
        nftables) nft --stateless list table inet "${conf[firewall_name]}" ;;
        ufw) ufw status verbose | grep -e ^Status -e ^Default -e "# ${conf[firewall_name]}\$" ;;
        firewalld) firewall-cmd --info-policy "${conf[firewall_name]}" ;;
    esac 2>&1 | cksum || true
    echo "admit=${option[admit]-}"
}

load_firewall() {
    local name=$unit-firewall.service addresses=${option[admit]-} address family
    systemctl enable --quiet "$name" 2>/dev/null || return 1
    systemctl reload-or-restart "$name" || return 1
    for address in ${addresses//,/ }; do
        family=4
        if [[ $address == *:* ]]; then family=6; fi
        case ${conf[firewall]} in
            nftables) nft insert rule inet "${conf[firewall_name]}" input "ip${family#4}" saddr "$address" accept ;;
            ufw) ufw allow from "$address" comment "${conf[firewall_name]}" ;;
            firewalld) firewall-cmd "--add-rich-rule=rule family=ipv$family source address=$address accept" ;;
        esac >/dev/null || return 1
    done
    describe_firewall >"$state_dir/$unit.firewall"
    sync_paths "$state_dir/$unit.firewall"
}

unload_firewall() { # TOOL NAME, after its files are gone. The unit of nftables has deleted its table itself.
    local rule
    if [[ $1 == firewalld ]]; then
        firewall-cmd --reload >/dev/null
    elif [[ $1 == ufw ]]; then
        ufw show added | sed -n "s/^ufw \(.*\) comment '$2'\$/\1/p" |
            while read -ra rule; do ufw --force delete "${rule[@]}" >/dev/null; done
    fi
}

reload_systemd() { if [[ -d /run/systemd/system ]]; then systemctl daemon-reload; fi; }

start_extra_unit() { # NAME
    if [[ $1 == "$unit-firewall.service" ]]; then
        load_firewall
    else
        systemctl enable --quiet "$1" && systemctl restart "$1"
    fi &>/dev/null
}

enable_extra_units() { # in the image of a pool
    local name output
    while read -r name _; do
        output=$(systemctl --root "$root/" enable "$name" 2>&1) || fail "cannot enable $name: $output"
    done <<<"${conf[extra_unit]}"
}

list_other_units() { grep -vFx -e "$2" <<<"$1" || true; } # LINES OTHER-LINES: those that only the first list has

release_units() { # dedicated|shared LINES: dedicated ones before their files are removed, shared ones afterwards
    local name kind
    [[ $has_service_manager ]] || return 0
    while read -r name kind; do
        case $1:$kind in
            dedicated:dedicated) systemctl disable --quiet --now "$name" && systemctl reset-failed "$name" ;;
            shared:shared) systemctl try-restart "$name" ;;
        esac 2>/dev/null || true
    done <<<"$2"
}

compare_units() {
    local names=() name kind key value loaded
    local -A state=()
    [[ $has_service_manager && ${installed[node]-} ]] || return 0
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
    if [[ ${loaded%$'\n'} != "$(describe_firewall)" ]]; then
        add_problem 'the loaded firewall rules are out of date'
        report stale_firewall yes
        stale_units[$unit-firewall.service]=1
    fi
}

has_backup() {
    local files=("${conf[backup_dir]}/${conf[datacenter]}"-*Z-"$node"{,.????????}.snap)
    [[ ${files[*]} ]]
}

changes_backup() { # Its script, its token or the agent's sandbox can make snapshots fail.
    local path
    for path in "${changed[@]}"; do
        if [[ ${kinds[$path]} == secret_file || ${effects[$path]} == restart || $path == "${conf[backup]-}" ]]; then
            return 0
        fi
    done
    return 1
}

is_backup_proven() {
    [[ -e $state_dir/$unit.backup ]] || return 1
    [[ $service_manager != systemd ]] || ! systemctl is-failed --quiet "$unit-backup.service"
}

prove_backup() { # A server that isn't the leader may succeed without saving anything.
    local output
    rm -f "$state_dir/$unit.backup"
    if [[ $service_manager != systemd ]]; then
        output=$("${conf[backup]}" 2>&1) || fail "the backup failed: $output"
    else
        systemctl start "$unit-backup.service" 2>/dev/null || fail "$(describe_unit_failure "$unit-backup.service")"
    fi
    : >"$state_dir/$unit.backup"
}

report_backup() { # [IS-PREVIEW]
    [[ $has_service_manager && ${conf[backup]-} ]] || return 0
    if [[ ! ${1-} && ${option[backup]-} ]]; then
        if ! is_backup_proven || ! has_backup; then prove_backup; fi
    elif ! is_backup_proven || { [[ ${1-} ]] && changes_backup; }; then
        report backup unproven
    fi
    if has_backup; then report has_backup yes; fi
}
