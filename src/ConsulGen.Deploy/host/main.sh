# --- The subcommands ---

run_check() { run_apply preview; }

run_apply() { # [preview]
    local is_preview=${1-} action='' pending='' is_different broken='' foreign=() path
    find_current_state
    refuse_harmful_export
    if [[ ! $is_preview ]]; then create_user; fi
    compare_host
    compare_agent_data
    # Consul has rewritten its keyring since the last change, as in a rotation.
    if [[ $data_dir && $data_dir/serf/local.keyring -nt $old_record ]]; then sync_agent_data "$data_dir"; fi
    find_foreign_files foreign
    for path in "${foreign[@]}"; do report foreign "$path"; done

    # action is what the service is told, and pending is what it would have to be told.
    if [[ $process ]]; then
        action=${required_action#none}
    elif [[ $has_service_manager ]]; then
        action=start
    fi
    if [[ $action == restart && $role == server && ! ${option[restart]-} ]] && ! takes_turns; then
        # A server keeps its old files until it may restart: it could crash meanwhile, and nobody would bring them back.
        is_preview=preview pending=restart action=''
    fi

    is_different=${changed[*]}${removed[*]}${problems[*]}$action$pending
    if [[ $is_different && ! $root ]]; then
        validate_firewall
        validate_ca
        validate_configuration
    fi
    if [[ $is_different && $subcommand == apply ]]; then refuse_failed_export; fi
    if [[ $action == restart || ($process && $interrupts_proxy) ]] && takes_turns; then
        if take_turn "$action"; then
            verify_export # A tool can have replaced the files meanwhile.
        else
            warn "$(describe_obstacle)"
            is_preview=preview pending=restart action=''
        fi
    fi
    report_differences "$is_preview"
    if [[ $is_different && ! $is_preview ]]; then apply_changes "$action"; fi
    if [[ $has_turn ]]; then end_turn; fi
    if [[ ! $is_preview ]]; then require_working_proxies; fi
    if [[ ${conf[pool]-} && ! $is_preview ]]; then enable_extra_units; fi
    report_backup "$is_preview"
    if [[ $subcommand == check ]]; then
        if [[ ${foreign[*]} ]]; then broken=$(list_security_overrides "${foreign[@]}"); fi
        if [[ ! $is_different$broken && ${conf[dns_forward]-} ]]; then broken=$(list_dns_failure); fi
        report_each broken "$broken"
        if [[ ${option[porcelain]-} ]]; then
            report_each registered "$(list_registrations)"
            report_each registered_service "$(list_registered_services)"
            report_each registered_check "$(list_registered_checks)"
        fi
        report_each fence "$(list_fences)" 'fenced off from '
    fi
    if [[ $is_different ]]; then
        report_actions "$action" "$pending" "${is_preview:+would be }"
    elif [[ $broken ]]; then
        report_summary 'needs a repair by hand'
    else
        report_summary 'nothing to do'
    fi
    if [[ $subcommand == check && $is_different$broken ]]; then exit 3; fi
    if [[ $pending == restart ]]; then exit $RESTART_PENDING; fi
}

report_actions() { # ACTION PENDING-ACTION ['would be ']
    local count=$((${#changed[@]} + ${#removed[@]})) files=files
    if ((count == 1)); then files='file'; fi
    report action "${1:-files}"
    if [[ $2 ]]; then report pending "$2"; fi
    report_summary "$count $files ${3}changed${1:+, $service $3${1}ed}${2:+, $service needs a $2}"
}

run_rollback() {
    local earlier=${installed[upgraded_from]-${installed[unfinished_upgrade_from]-}}
    if [[ $earlier ]]; then
        fail "$(describe_upgrade "$earlier")"
    elif [[ ! -e $state_dir/$unit.rollback ]] || has_other_host; then
        report_summary 'nothing to roll back'
        return
    fi
    mv "$state_dir/$unit.rollback" "$undo"
    roll_back || exit 1
    reopen_listeners
    report rolled_back yes
    report_summary 'rolled back'
}

run_firewall() {
    if has_other_host; then fail_for_other_host; fi
    if [[ ${conf[firewall]-} ]]; then
        list_files
        changed=("${conf[firewall_rules]}")
        validate_firewall
        write_files
    fi
    load_firewall_and_report
}

load_firewall_and_report() {
    if [[ $has_service_manager && ${conf[firewall]-} ]]; then
        load_firewall 2>/dev/null || fail "$(describe_unit_failure "$unit-firewall.service")"
        report_summary 'firewall rules loaded'
    else
        report_summary 'no firewall to load'
    fi
}

# For the subcommands that work with what is installed. The bundle may no longer have the host.
use_record() {
    if [[ ! ${installed[node]-} ]] || { [[ ! ${option[force]-} ]] && has_other_host; }; then
        report_summary 'not installed'
        exit 0
    fi
    report installed "${installed[datacenter]}/${installed[node]}"
    find_old_service_in_record
    service_manager=$old_service_manager service=$old_service
    find_service_manager
}

run_admit() { # Until a host leaves, new hosts must reach it.
    use_record
    conf[firewall]=${installed[firewall]} conf[firewall_name]=${installed[firewall_name]}
    load_firewall_and_report
}

run_remove() {
    use_record
    if [[ ${option[dry-run]-} ]]; then
        report_summary 'would be removed'
    else
        remove_host
        report_summary removed
    fi
}

run_ping() { # Only the leader lists the services. Without a token, its list is empty.
    local answer status=0
    answer=$(ask_agent 20 catalog services) || status=$?
    if [[ $status == 0 ]]; then
        report reaches_servers yes
        require_agent_token
        report_summary 'reaches the servers'
    elif [[ $status == 124 || $answer == *'response code: 500'* ]]; then
        report reaches_servers no
        report_summary 'its agent gets no answer from the servers'
        exit 3
    else
        report reaches_servers unknown
        if [[ $answer == *'ACL not found'* ]]; then require_agent_token; fi
        report_summary "can't query its agent"
        exit 3
    fi
}

# Prints the token with which the agent updates the catalog, from its installed files. Nothing if it has none.
find_agent_token() {
    local name file text pattern
    for name in agent default; do
        pattern='tokens"?[ :=]*\{[^}]*[[:space:]"]'$name'"? *[:=] *"([^"]+)"'
        for file in "$config_dir"/{secrets.json,consul.hcl,consul.json}; do
            read_text "$file" text
            if [[ $text =~ $pattern ]]; then
                echo "${BASH_REMATCH[1]}"
                return
            fi
        done
    done
}

require_agent_token() { # An agent without a valid token stays alive, but the catalog gets none of its changes.
    local token answer
    token=$(find_agent_token)
    [[ $token ]] || return 0
    if answer=$(read_own_token "$token"); then return; fi
    if [[ $answer == *'ACL support disabled'* ]]; then
        return
    elif [[ $answer == *'response code: 403'* ]]; then
        report_summary "Consul rejects the agent's token. Run 'consulgen apply', and install this host's latest files."
    else
        report_summary "can't tell whether Consul accepts the agent's token"
    fi
    exit 3
}

run_log() {
    use_record
    report_summary "$(describe_log "$(control log 300)" | sed -n 1p)"
}

# --- What all subcommands share ---

read_record() {
    local file id
    local -A other
    if [[ ${packed[host]-} && ${packed[host]} != "${conf[cluster]}/${conf[datacenter]}/$node" ]]; then
        fail "these secrets belong to another host, ${packed[host]}. Nothing was changed."
    fi
    if [[ ! -e $record ]]; then # If the host gets another unit, the old one has its record.
        for file in "$state_dir"/*.state; do
            other=()
            read_settings "$file" other
            if [[ ${other[datacenter]-}/${other[node]-} == "${conf[datacenter]}/$node" ]]; then old_record=$file; fi
        done
    fi
    read_settings "$old_record" installed
    if is_older_version "$RECORD_FORMAT" "${installed[format]:-$RECORD_FORMAT}"; then
        fail "$old_record has the format of a newer ConsulGen. Nothing was changed. Update ConsulGen."
    fi
    id=${installed[cluster_id]-}
    [[ ! ${option[force]-} ]] || return 0
    if [[ ${installed[cluster]-${conf[cluster]}} != "${conf[cluster]}" ]]; then
        if [[ $subcommand != @(remove|admit) ]]; then
            fail "this host belongs to the cluster ${installed[cluster]}, not to ${conf[cluster]}. Nothing was changed.
To reuse the machine, first run \`consulgen destroy\` with the inventory of ${installed[cluster]}."
        fi
        installed=() # Another cluster has the machine now.
    elif [[ $id && ${packed[cluster_id]-$id} != "$id" && ${packed[former_cluster_ids]-} != *"$id"* ]]; then
        fail "these secrets belong to another cluster than this host. Nothing was changed.
If they replace a lost secrets directory, add --force."
    fi
}

check_address() {
    local address
    [[ ! $root && ! ${option[force]-} && $subcommand != @(remove|admit) && ${conf[address]-} ]] || return 0
    while read -r address _; do
        if [[ $address == @(127.*|::1) || $(ip -o addr show to "$address") ]]; then return; fi
    done < <(getent ahosts "${conf[address]}")
    fail "this machine does not have the address ${conf[address]}. If the files are for it, use --force."
}

# An agent with another address, node name or role is another host too. The load balancers of a machine share files.
has_other_host() {
    [[ ${installed[node]-} ]] || return 1
    [[ $role != load_balancer || ${installed[role]} != load_balancer ]] || return 1
    [[ "${installed[datacenter]}/${installed[node]} ${installed[identity]-}" != \
        "${conf[datacenter]}/$node ${conf[identity]}" ]]
}

fail_for_other_host() {
    fail "$unit on this machine is another agent: ${installed[node]}. Remove it first: install.sh remove --force"
}

find_old_service_in_record() {
    old_service_manager=${installed[service_manager]-$service_manager} old_data_dir=${installed[data_dir]-$data_dir}
    old_service=${installed[unit]-$unit}
    if [[ $role == load_balancer ]]; then old_service=$old_service_manager; fi
}

find_current_state() {
    local node_id
    report architecture "$HOSTTYPE"
    if has_other_host; then
        if [[ $subcommand != check || ! ${option[porcelain]-} ]]; then fail_for_other_host; fi
        report occupant "${installed[datacenter]}/${installed[node]} ${installed[identity]-}"
        old_record=/nonexistent installed=() is_occupied=1
    fi
    find_old_service_in_record
    if [[ $is_occupied ]]; then
        old_data_dir='' # The data is the occupant's.
        return
    elif [[ ${installed[node]-} ]]; then
        report installed "${installed[datacenter]}/${installed[node]}"
    elif [[ $data_dir && -e $root$data_dir/serf ]]; then
        is_takeover=1
        report takeover yes
        if [[ $subcommand == check ]]; then report_known_members; fi
    fi
    if [[ $has_service_manager && $is_takeover ]]; then
        find_old_service
    elif [[ $has_service_manager ]]; then
        with_old_service find_process
        if [[ $old_service_manager == commands ]]; then check_pid_command; fi
    fi
    [[ $old_data_dir ]] || return 0
    if has_raft_data "$old_data_dir" || [[ $role != server && -e $root$old_data_dir/serf ]]; then
        report has_data yes
    elif [[ ${installed[had_data]-} ]]; then
        report had_data yes
    fi
    read_text "$root$old_data_dir/node-id" node_id
    if [[ $node_id =~ ^[0-9a-fA-F-]{36} ]]; then report node_id "${BASH_REMATCH[0]}"; fi
}

lock_state() {
    state_dir=$root$STATE_DIR
    record=$state_dir/$unit.state old_record=$record # what is installed
    undo=$state_dir/$unit.undo                       # the old files, until the service runs with the new ones
    work_dir=$state_dir/$unit.new                    # secrets.json, and a copy of the configuration to validate
    if [[ ! -d $root/var/lib ]]; then (umask 022 && mkdir -p "$root/var/lib"); fi
    # Only root can open and lock the directory. The run before this one may remove it.
    until [[ /dev/fd/9 -ef $state_dir ]]; do
        if [[ ! -d $state_dir ]]; then try_to_write mkdir -p "$state_dir" || return 0; fi
        exec 9<"$state_dir" || continue
        flock -w 300 9 || fail 'another install.sh is running on this machine'
    done
    try_to_write create_work_dir || return 0
    trap 'finish $?' EXIT
    trap 'fail "install.sh was interrupted"' HUP INT TERM
    trap 'exit 1' PIPE
    exec 2>>"$work_dir/errors" # finish prints the errors of other programs, each with the host's name.
}

print_errors() {
    local line lines
    [[ -s $work_dir/errors ]] || return 0
    # All at once: if the connection is gone, each attempt to print adds a line to this file.
    mapfile -t lines <"$work_dir/errors"
    for line in "${lines[@]}"; do warn "$line"; done
    : >"$work_dir/errors"
}

finish() { # STATUS
    local unfinished=${upgraded_from:-${installed[unfinished_upgrade_from]-}}
    set +e
    trap - EXIT
    trap '' HUP INT TERM PIPE
    print_errors
    if [[ -e $undo && $has_saved_undo ]] && (roll_back); then
        warn 'the old files are back'
        (reopen_listeners)
    fi
    if [[ $has_turn ]]; then end_turn_after_rollback; fi
    if [[ $1 != 0 && $subcommand == apply && $unfinished ]]; then warn "$(describe_upgrade "$unfinished")"; fi
    print_errors
    exec 2>&3
    rm -rf "$work_dir"
    if [[ -d $state_dir/originals ]]; then find "$state_dir/originals" -type d -empty -delete; fi
    if [[ ! -e $record ]]; then
        rm -f "$state_dir/$unit.firewall"
        rmdir "$state_dir" 2>/dev/null
    fi
    exit "$1"
}

parse_arguments() {
    local name allowed='root force porcelain'
    subcommand=${1-}
    case $subcommand in
        check) allowed+=' restart repair keyring admit diff' ;;
        apply) allowed+=' restart restart-when-safe repair keyring admit backup keep-rollback' ;;
        firewall) allowed+=' admit' ;;
        remove) allowed+=' dry-run' ;;
        rollback | admit | fence | reset | stop | start | drain | undrain | restart | halt | reboot | ping | log) ;;
        proxies) ;;
        *) fail 'name a subcommand, such as check or apply; see --help' 2 ;;
    esac
    while shift && (($#)); do
        name=${1#--}
        if [[ $1 == -* && " $allowed " != *" $name "* ]]; then
            fail "$subcommand has no option ${1@Q}; see --help" 2
        elif [[ $1 == --@(root|repair|keyring|admit) ]]; then
            (($# > 1)) || fail "$1 needs a value" 2
            option[$name]=$2
            shift
        elif [[ $1 == --* ]]; then
            option[$name]=1
        elif [[ $subcommand == admit && ! ${option[admit]+given} ]]; then
            option[admit]=$1
        elif [[ $subcommand == fence && $1 == +([0-9a-fA-F:.,]) && $1 == *[0-9]* && ! ${option[addresses]-} ]]; then
            option[addresses]=$1
        elif [[ $host_dir ]]; then
            fail 'pass only one host directory' 2
        else
            host_dir=$1
        fi
    done
    [[ ! ${option[restart]-} || ! ${option[restart-when-safe]-} ]] || fail 'use --restart or --restart-when-safe' 2
    [[ ${option[repair]-reload} == @(reload|restart) ]] || fail '--repair needs reload or restart' 2
    [[ ${option[keyring]-keep} == @(keep|reset|switch) ]] || fail '--keyring needs keep, reset or switch' 2
    if [[ ($subcommand == admit || ${option[admit]+given}) && ${option[admit]-} != +([0-9a-fA-F:.,/]) ]]; then
        fail 'name the IP addresses to admit, such as 10.0.0.1,10.0.0.2' 2
    fi
    if [[ ${option[root]+given} ]]; then
        [[ -d ${option[root]} ]] || fail '--root needs a directory' 2
        root=$(cd "${option[root]}" && pwd -P)
        root=${root%/}
    fi
}

undo_killed_run() {
    local process=''
    local -A installed=()
    if ! may_undo_killed_run; then
        rm -f "$undo"
        return
    fi
    read_settings "$record" installed
    if takes_turns && [[ $has_service_manager && ${installed[node]-} ]]; then find_process; fi
    if [[ $process ]]; then # A rollback restarts the agent too.
        take_turn restart || fail "the last run was interrupted, and $(describe_obstacle)" $RESTART_PENDING
    fi
    roll_back || true
    if [[ $has_turn ]]; then end_turn_after_rollback; fi
}

main() {
    local script=${BASH_SOURCE[0]}
    exec 3>&2
    if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
        echo "$HOSTNAME: lacks bash 4.4 or later. It has $BASH_VERSION." >&2
        exit 1
    elif contains --help "$@" || contains -h "$@"; then
        sed -n '2,/^$/s/^# \{0,1\}//p' "$0"
        exit 0
    fi
    parse_arguments "$@"
    if [[ $script != */* ]]; then script=./$script; fi
    host_dir=${host_dir:-${script%/*}}
    [[ -r $host_dir/install.conf ]] || fail "$host_dir has no install.conf; name the directory of a host" 2
    read_settings "$host_dir/install.conf" conf
    read_settings "$host_dir/secrets.conf" packed
    [[ ${conf[unit]+given} ]] || fail "$host_dir/install.conf is incomplete. $COPY_AGAIN"
    node=${conf[node]} role=${conf[role]} unit=${conf[unit]} service_manager=${conf[service_manager]} service=$unit
    binary=${conf[binary]-} version=${conf[version]-} config_dir=${conf[config_dir]-} data_dir=${conf[data_dir]-}
    if [[ $role == load_balancer ]]; then service=$service_manager; fi
    [[ $root || $EUID == 0 ]] || fail 'run this as root'
    [[ ! ${conf[pool]-} || $subcommand == @(check|apply) ]] || fail 'a pool supports only check and apply' 2
    if [[ $subcommand == @(check|apply) && $role != load_balancer && ! ${conf[pool]-} ]]; then
        [[ ${conf[restart_hash]-} ]] ||
            fail "$host_dir lacks the hashes that decide on a restart. Install the output of: consulgen export" 2
    fi

    if [[ ${conf[is_export]-} && $subcommand == @(check|apply|firewall) ]]; then
        read_settings "$host_dir/export.conf" exported
        verify_export
    elif takes_turns; then
        fail '--restart-when-safe needs the output of: consulgen export' 2
    fi

    find_service_manager
    check_requirements
    lock_state
    if [[ -e $undo && ! $write_error && $subcommand != @(check|proxies) && ! ${option[dry-run]-} ]]; then
        undo_killed_run
    fi
    read_record
    check_address
    if [[ $write_error ]]; then run_without_disk; else "run_$subcommand"; fi
}
