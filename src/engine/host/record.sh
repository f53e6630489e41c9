# Reads and writes the record, /var/lib/consulgen/UNIT.state. Its KEY=VALUE lines say what the last successful run has
# installed. Later runs use it to find files to remove, to decide on a restart, and to refuse another host's files.
#
# Globals read: conf (install.conf), option (the command line), process (PID:START_TIME of the running service),
#   root (the path prefix of an image), binary, data_dir, effect_of, export_conf, kind_of, node, record_file, role,
#   secrets_conf, state_dir, subcommand, unit, version, wanted_paths, work_dir
# Globals set: installed (the record of the last run), binary_checksum, old_data_dir, old_record_file, old_service,
#   old_service_manager, service, service_manager

# Reads the record into `installed`. If the unit gets another name, the record still has the old unit's file name.
read_record() {
    local file
    local -A other
    if [[ ! -e $record_file ]]; then
        for file in "$state_dir"/*.state; do
            other=()
            read_settings "$file" other
            if [[ ${other[datacenter]-}/${other[node]-} == "${conf[datacenter]}/$node" ]]; then
                old_record_file=$file
            fi
        done
    fi
    read_settings "$old_record_file" installed
    if is_older_version "$RECORD_FORMAT" "${installed[format]:-$RECORD_FORMAT}"; then
        fail "$old_record_file has the format of a newer ConsulGen. Nothing was changed. Update ConsulGen."
    fi
    if [[ ${installed[identity]-} ]]; then convert_identity "${installed[identity]}" 'installed[identity]'; fi
}

# Usage: convert_identity IDENTITY VARIABLE
# Records of formats 1 and 2 can describe a server as "server NODE ADDRESS GOSSIP_PORT [IP:RAFT_PORT]". This sets the
# variable to the form of HostIdentity.cs, with ? for what the record doesn't say. identities.py does the same.
convert_identity() {
    local identity=$1 variable=$2 address advertised
    if [[ $identity =~ ^(server\ .+)\ ([^\ ]+)\ ([0-9]+)(\ ([0-9.]+|\[.+\]):([0-9]+))?$ ]]; then
        address=${BASH_REMATCH[2]} advertised=${BASH_REMATCH[5]#"["}
        advertised=${advertised%"]"}
        if [[ $advertised != "$address" ]]; then address+="=${advertised:-?}"; fi
        identity="${BASH_REMATCH[1]} ${BASH_REMATCH[3]} ${BASH_REMATCH[6]:-?} $address"
    fi
    printf -v "$variable" %s "$identity"
}

refuse_secrets_of_other_host() {
    if [[ ${secrets_conf[host]-} && ${secrets_conf[host]} != "${conf[cluster]}/${conf[datacenter]}/$node" ]]; then
        fail "these secrets belong to another host, ${secrets_conf[host]}. Nothing was changed."
    fi
}

# Fails if the machine belongs to another cluster. For remove and admit, the host then only counts as not installed.
refuse_other_cluster() {
    local id=${installed[cluster_id]-}
    if [[ ${option[force]-} ]]; then return 0; fi
    # Compare the cluster's name, and then its ID. A missing name or ID counts as a match, and so does a former ID.
    if [[ ${installed[cluster]-${conf[cluster]}} != "${conf[cluster]}" ]]; then
        if [[ $subcommand != @(remove|admit) ]]; then
            fail "this host belongs to the cluster ${installed[cluster]}, not to ${conf[cluster]}. Nothing was changed.
To reuse the machine, first run \`consulgen destroy\` with the inventory of ${installed[cluster]}."
        fi
        installed=()
    elif [[ $id && ${secrets_conf[cluster_id]-$id} != "$id" && ${secrets_conf[former_cluster_ids]-} != *"$id"* ]]; then
        fail "these secrets belong to another cluster than this host. Nothing was changed.
If they replace a lost secrets directory, add --force."
    fi
}

# Succeeds if the record describes an agent with another name, role or address than install.conf does.
is_other_host_installed() {
    # installed[node] is empty if there is no record.
    [[ ${installed[node]-} ]] || return 1
    # Several load balancers of an inventory can share one machine and its files.
    if [[ $role == load_balancer && ${installed[role]} == load_balancer ]]; then return 1; fi
    [[ ${installed[datacenter]}/${installed[node]} == "${conf[datacenter]}/$node" ]] || return 0
    ! is_same_host "${installed[identity]-}" "${conf[identity]}"
}

# Succeeds if two identities describe one host, although they can spell its address differently: see HostIdentity.cs.
is_same_host() { # IDENTITY IDENTITY
    local start=${1% *} other_start=${2% *}
    # An unknown Raft port matches each port.
    if [[ $start == 'server '*' ?' || $other_start == 'server '*' ?' ]]; then
        start=${start% *} other_start=${other_start% *}
    fi
    [[ $start == "$other_start" ]] || return 1
    local word=${1##* } other_word=${2##* }
    local address=${word%=*} other_address=${other_word%=*}
    local advertised=${word#*=} other_advertised=${other_word#*=}
    local are_both_known=
    if [[ $advertised != '?' && $other_advertised != '?' ]]; then are_both_known=yes; fi
    if [[ $are_both_known && $advertised != "$other_advertised" ]]; then
        [[ $1 == 'client '* && $address == "$other_address" ]]
    elif [[ $address == "$other_address" ]]; then
        return 0
    elif is_ip_address "$address"; then
        if is_ip_address "$other_address"; then return 1; fi
    else
        is_ip_address "$other_address" || [[ $are_both_known ]]
    fi
}

is_ip_address() { [[ $1 == *:* || $1 =~ ^[0-9.]+$ ]]; }

fail_for_other_host() {
    fail "$unit on this machine is another agent: ${installed[node]}. Remove it first: install.sh remove --force"
}

# Succeeds if the last run has installed this file. The record has a line file=EFFECT PATH for each.
is_installed_file() {
    local path=$1
    [[ ${installed[file]-}$'\n' == *" $path"$'\n'* ]]
}

# Sets old_service, old_service_manager and old_data_dir. Without a record, they equal the new values.
read_old_service_from_record() {
    old_service_manager=${installed[service_manager]-$service_manager}
    old_data_dir=${installed[data_dir]-$data_dir}
    old_service=${installed[unit]-$unit}
    if [[ $role == load_balancer ]]; then get_proxy_service "$old_service_manager" old_service; fi
    # A record without our own unit for HAProxy means that the package's unit runs our configuration.
    if [[ ${installed[service_manager]-} == haproxy && ${installed[file]-} != */"$old_service.service"* ]]; then
        old_service=haproxy
    fi
}

# Makes the rest of the run act on the recorded service, because the inventory may have changed or dropped this host.
# Exits with 0 if there is no record, or if the record belongs to another host and --force isn't set.
use_installed_service_or_exit() {
    if [[ ! ${installed[node]-} ]] || { [[ ! ${option[force]-} ]] && is_other_host_installed; }; then
        report_summary 'not installed'
        exit 0
    fi
    report installed "${installed[datacenter]}/${installed[node]}"
    read_old_service_from_record
    service_manager=$old_service_manager
    service=$old_service
    detect_service_manager
}

# Usage: write_record [KEY=VALUE...]
# Replaces the record atomically. The arguments become additional lines.
write_record() {
    # Hash the binary if this run hasn't yet, and if it is the file BINARY-VERSION that ConsulGen manages.
    if [[ ! $binary_checksum && ! $root && ${conf[install]-} != external && $binary -ef $binary-$version ]]; then
        binary_checksum=$(read_checksum "$binary")
    fi
    {
        echo "format=$RECORD_FORMAT"
        print_recorded_settings
        print_recorded_agent_state
        print_recorded_paths
        if (($# > 0)); then printf '%s\n' "$@"; fi
    } >"$work_dir/record"
    sync_paths "$work_dir/record"
    mv "$work_dir/record" "$record_file"
    if [[ $old_record_file != "$record_file" ]]; then delete_old_unit_state; fi
}

# Prints KEY=VALUE for each value of the list, which is the form that read_settings reads.
print_setting() {
    local key=$1 values=$2 value
    while IFS= read -r value; do
        if [[ $value ]]; then printf '%s=%s\n' "$key" "$value"; fi
    done <<<"$values"
}

print_recorded_settings() {
    local key owner
    for key in cluster datacenter node identity role service_manager unit binary version data_dir restart_hash \
        unit_hash firewall firewall_name api ca cert key; do
        echo "$key=${conf[$key]-}"
    done
    for key in start_command stop_command pid_command log_command extra_unit proxy backup_metric firewall_script; do
        print_setting "$key" "${conf[$key]-}"
    done
    if [[ ${conf[user]-} ]]; then
        get_agent_owner owner
        echo "owner=$owner"
    fi
    print_setting firewall_test "$(print_firewall_test)"
    echo "has_gossip_key=${conf[gossip_key]+1}${conf[gossip_secret]+1}"
    echo "cluster_id=${secrets_conf[cluster_id]-${installed[cluster_id]-}}"
    print_setting checks "${export_conf[checks]-}"
    print_setting lineage "${secrets_conf[lineage]-}"
}

# With these lines, a later run notices a restart, a replaced binary, and lost data.
print_recorded_agent_state() {
    local node_id
    echo "process=$process"
    echo "binary_checksum=$binary_checksum"
    if [[ $binary && ! $root ]]; then echo "binary_stamp=$(read_file_stamp "$binary")"; fi
    read_text "$root$data_dir/node-id" node_id
    if [[ $node_id =~ ^[0-9a-fA-F-]{36} ]]; then echo "node_id=${BASH_REMATCH[0]}"; fi
    if [[ ${installed[had_data]-} ]] || has_raft_data "$data_dir"; then echo had_data=yes; fi
}

# Only files without secrets get a checksum. `check --diff` uses it to recognize a file that nobody has edited.
print_recorded_paths() {
    local path public_files=()
    print_setting directory "$(list_own_directories)"
    for path in "${wanted_paths[@]}"; do
        case ${kind_of[$path]} in
            parent) echo "parent=$path" ;;
            file | secret_file | generated) echo "file=${effect_of[$path]} $path" ;;
        esac
        if [[ ${kind_of[$path]} == file ]]; then public_files+=("$root$path"); fi
    done
    if [[ ${public_files[*]} ]]; then
        # This turns "HASH  PATH" into "checksum=HASH".
        sha256sum -- "${public_files[@]}" | sed 's/ .*//; s/^/checksum=/'
    fi
}

# Deletes the old record, and the other files that the state directory has for the same unit.
delete_old_unit_state() {
    rm -rf "${old_record_file%.state}".{state,firewall,backup,rollback,failed,copied,started,standalone}
}
