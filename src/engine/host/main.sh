# The entry point: does what all subcommands need, and then calls the function run_SUBCOMMAND.
#
# Globals read: root (the path prefix of an image), subcommand, undo_archive, write_error
# Globals set: conf (install.conf), host_dir (the files to install), binary, cluster_token, config_dir, data_dir,
#   export_conf, node, option (the command line), role, secrets_conf, service, service_manager, unit, version

main() {
    exec 3>&2 # Messages go to descriptor 3, because begin_run redirects the stderr of other programs into a file.
    if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
        echo "$HOSTNAME: lacks bash 4.4 or later. It has $BASH_VERSION." >&2
        exit 1
    elif contains --help "$@" || contains -h "$@"; then
        sed -n '2,/^$/s/^# \{0,1\}//p' "$0" # The help is the first comment of the script.
        exit 0
    fi
    parse_arguments "$@"
    read_host_settings
    refuse_unsupported_use
    if [[ ${conf[is_export]-} && $subcommand == @(check|apply|firewall) ]]; then
        read_settings "$host_dir/export.conf" export_conf
        verify_export
        delete_leftover_management_token
        if [[ ${option[restart-in-turn]-} && ${export_conf[has_lock]-} ]]; then
            option[restart-in-turn]='' option[restart-when-safe]=1
        fi
    elif restarts_only_when_safe; then
        fail '--restart-when-safe needs the output of: consulgen export' 2
    elif [[ ${option[restart-in-turn]-} ]]; then
        fail '--restart-in-turn needs the output of: consulgen export' 2
    fi

    detect_service_manager
    check_requirements
    begin_run
    refuse_secrets_of_other_host
    refuse_wrong_machine
    if restarts_only_when_safe; then cluster_token=$(read_newest_agent_token); fi
    # An undo archive means that an earlier run didn't finish. check, proxies and --dry-run leave it in place.
    if [[ -e $undo_archive && ! $write_error && $subcommand != @(check|proxies) && ! ${option[dry-run]-} ]]; then
        roll_back_interrupted_run
    fi
    read_record
    refuse_other_cluster
    select_agent_api installed
    if [[ $write_error ]]; then
        run_without_disk
    else
        "run_$subcommand"
    fi
}

# Reads install.conf and secrets.conf from host_dir, which by default is the directory of this script.
read_host_settings() {
    local script=${BASH_SOURCE[0]}
    if [[ $script != */* ]]; then script=./$script; fi
    host_dir=${host_dir:-${script%/*}}
    [[ -r $host_dir/install.conf ]] || fail "$host_dir has no install.conf. Use the output of: consulgen export" 2
    read_settings "$host_dir/install.conf" conf
    read_settings "$host_dir/secrets.conf" secrets_conf
    [[ ${conf[unit]+given} ]] || fail "$host_dir/install.conf is incomplete. $COPY_AGAIN"
    node=${conf[node]}
    role=${conf[role]}
    unit=${conf[unit]}
    service_manager=${conf[service_manager]}
    service=$unit
    binary=${conf[binary]-}
    version=${conf[version]-}
    config_dir=${conf[config_dir]-}
    data_dir=${conf[data_dir]-}
    # On a load balancer, service_manager is nginx or haproxy.
    if [[ $role == load_balancer ]]; then get_proxy_service "$service_manager" service; fi
}

refuse_unsupported_use() {
    [[ $root || $EUID == 0 ]] || fail 'run this as root'
    if [[ ${conf[pool]-} ]]; then
        [[ $subcommand == @(check|apply) ]] || fail 'a pool supports only check and apply' 2
    fi
}

# Fails unless this machine has the host's address, which can also be a DNS name.
refuse_wrong_machine() {
    local address
    [[ ! $root && ! ${option[force]-} && $subcommand != @(remove|admit) && ${conf[address]-} ]] || return 0
    while read -r address _; do
        if [[ $address == @(127.*|::1) || $(ip -o addr show to "$address") ]]; then return; fi
    done < <(getent ahosts "${conf[address]}")
    fail "this machine does not have the address ${conf[address]}. If the files are for it, use --force."
}
