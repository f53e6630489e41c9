# --- Changes ---

# What Consul keeps in its data_dir. The directory can contain other things too.
readonly DATA=(acl-tokens.json auto-config.json checkpoint-signature checks node-id proxy raft serf
    server_metadata.json services)

create_user() {
    local id
    [[ ${conf[user]-} && $EUID == 0 && -f $root/etc/passwd ]] || return 0
    find_id group "${conf[group]}" id
    if [[ ${conf[group]} != root && $id == 0 ]]; then groupadd --system --prefix "$root/" "${conf[group]}"; fi
    find_id passwd "${conf[user]}" id
    if [[ ${conf[user]} != root && $id == 0 ]]; then
        useradd --system --prefix "$root/" --gid "${conf[group]}" --home-dir /nonexistent --no-create-home \
            --shell /usr/sbin/nologin "${conf[user]}"
    fi
}

# GNU's install gives new parents the mode 755, but others apply the umask. So they get an entry of their own.
list_new_parents() {
    local path parent
    for path in "${paths[@]}"; do
        parent=${path%/*}
        while [[ $parent && ! -e $root$parent && ! ${kinds[$parent]-} ]]; do
            add_path parent '' 755 root root none "$parent"
            parent=${parent%/*}
        done
    done
}

create_directories() {
    local path
    while IFS= read -r path; do # Parents come first.
        if [[ ${kinds[$path]} == @(directory|parent) ]]; then create_directory "$path"; fi
    done < <(printf '%s\n' "${paths[@]}" | sort)
}

remove_empty_directories() { # LINES
    local path
    while IFS= read -r path; do
        if [[ $path ]]; then rmdir "$root$path" 2>/dev/null || true; fi
    done < <(sort -r <<<"$1")
}

move_data() { # FROM TO
    local name
    if [[ -e $root$1/serf && -e $root$2/serf ]]; then fail "$2 already has the data of an agent. Move it away."; fi
    for name in "${DATA[@]}"; do
        if [[ -e $root$1/$name ]]; then mv -T "$root$1/$name" "$root$2/$name"; fi
    done
}

as_agent_user() { # DIRECTORY COMMAND...: for data_dir, where root must follow no link
    local uid gid as_owner=()
    find_id passwd "${conf[user]}" uid
    find_id group "${conf[group]}" gid
    if [[ $EUID == 0 ]]; then as_owner=(setpriv --reuid "$uid" --regid "$gid" --clear-groups); fi
    (cd "$root$1" && "${as_owner[@]}" "${@:2}")
}

delete_saved_tokens() {
    as_agent_user "$data_dir" sed -Ei \
        "s/\"(${conf[configured_token]//$'\n'/|})\": *\"[^\"]*\",?//g; s/, *\}/}/" acl-tokens.json
}

keep_old_binary() { # Turns a regular file into a link to the same program, which a rollback can restore.
    local old
    [[ $binary && ${kinds[$binary]-} == link && -f $binary && ! -L $binary && ! $root ]] || return 0
    old=$binary-$(version_of "$binary")
    [[ $old != "$binary-$version" ]] || return 0 # It is a changed copy of the binary that we need.
    ln -f "$binary" "$old"
    ln -sfn "${old##*/}" "$binary"
}

staged_path() { printf -v "$2" %s "$root${1%/*}/.${1##*/}.new"; } # PATH VARIABLE. No program reads such a name.

write_files() { # After a power cut, each file is the old one or the new one.
    local path mode uid gid staged staged_files=()
    local -A targets=()
    for path in "${changed[@]}"; do
        if [[ ${kinds[$path]} == link ]]; then continue; fi
        read -r mode uid gid <<<"${attributes[$path]}"
        if [[ ! -d $root${path%/*} ]]; then (umask 022 && mkdir -p "$root${path%/*}"); fi
        staged_path "$path" staged
        install -m "$mode" "${sources[$path]}" "$staged"
        if [[ $EUID == 0 ]]; then chown -h "$uid:$gid" "$staged"; fi
        staged_files+=("$staged") targets[$staged]=$root$path
    done
    sync_paths "${staged_files[@]}"
    for staged in "${staged_files[@]}"; do mv -fT "$staged" "${targets[$staged]}"; done
    for path in "${changed[@]}"; do
        if [[ ${kinds[$path]} == link ]]; then ln -sfn "${sources[$path]}" "$root$path"; fi
    done
    sync_paths "${changed[@]}" "${removed[@]}" "$data_dir"
}

write_record() { # [NAME=VALUE...]
    local name path node_id public=()
    read_text "$root$data_dir/node-id" node_id
    if [[ ! $binary_checksum && ! $root && ${conf[install]-} != external && $binary -ef $binary-$version ]]; then
        binary_checksum=$(checksum_of "$binary")
    fi
    {
        echo "format=$RECORD_FORMAT"
        for name in cluster datacenter node identity role service_manager unit binary version data_dir restart_hash \
            unit_hash firewall firewall_name api ca cert key; do
            echo "$name=${conf[$name]-}"
        done
        grep -E '^(start|stop|pid|log)_command=' "$host_dir/install.conf" || true
        printf '%s\n' "cluster_id=${packed[cluster_id]-${installed[cluster_id]-}}" "process=$process" \
            "has_gossip_key=${conf[gossip_key]+1}${conf[gossip_secret]+1}" "binary_checksum=$binary_checksum" "$@"
        if [[ $node_id =~ ^[0-9a-fA-F-]{36} ]]; then echo "node_id=${BASH_REMATCH[0]}"; fi
        if [[ $binary && ! $root ]]; then echo "binary_stamp=$(stamp_of "$binary")"; fi
        if [[ ${installed[had_data]-} ]] || has_raft_data "$data_dir"; then echo had_data=yes; fi
        grep -e ^extra_unit= -e ^proxy= -e ^backup_metric= "$host_dir/install.conf" || true
        for path in "${paths[@]}"; do
            case ${kinds[$path]} in
                parent) echo "parent=$path" ;;
                file | secret_file | generated) echo "file=${effects[$path]} $path" ;;
            esac
            if [[ ${kinds[$path]} == file ]]; then public+=("${sources[$path]}"); fi
        done
        if [[ ${public[*]} ]]; then sha256sum -- "${public[@]}" | sed 's/ .*//; s/^/checksum=/'; fi
        if [[ ${packed[lineage]-} ]]; then echo "lineage=${packed[lineage]//$'\n'/$'\n'lineage=}"; fi
    } >"$work_dir/record"
    sync_paths "$work_dir/record"
    mv "$work_dir/record" "$record"
    if [[ $old_record != "$record" ]]; then rm -f "${old_record%state}"{state,firewall,backup,rollback,failed}; fi
}

must_stop() { is_moving || [[ ${option[keyring]} == reset ]]; }

change_files() {
    local path dropped_units
    dropped_units=$(list_other_units "${installed[extra_unit]-}" "${conf[extra_unit]-}")
    if must_stop && [[ $has_service_manager && $old_service_manager != nginx ]]; then
        with_old_service control disable &>/dev/null || true
    fi
    repair_agent_data
    if [[ $old_data_dir != "$data_dir" ]]; then move_data "$old_data_dir" "$data_dir"; fi
    if [[ ${option[keyring]} == reset ]]; then rm -f "$root$data_dir"/serf/{local,remote}.keyring; fi
    if [[ $has_saved_tokens ]]; then delete_saved_tokens; fi
    # The backups of a server that starts empty can be those of an earlier cluster.
    if changes_backup || ! has_raft_data "$data_dir"; then rm -f "$state_dir/$unit.backup"; fi
    release_units dedicated "$dropped_units"
    for path in "${removed[@]}"; do give_back "$path"; done
    release_units shared "$dropped_units"
    if [[ $has_service_manager && $old_service_manager/$old_service != "$service_manager/$service" ]]; then
        forget_service
    fi
    keep_originals
    write_files
    if [[ ${removed[*]} ]]; then remove_empty_directories "${installed[parent]-}"; fi
}

changes_only_configuration() { # of Consul
    local path
    [[ $config_dir && ! ${stale_units[*]} ]] || return 1
    for path in "${changed[@]}" "${removed[@]}"; do
        [[ $path == "$config_dir"/* ]] || return 1
    done
}

fail_change() { # MESSAGE
    note_failed_export "$1"
    fail "$1"
}

start_extra_units() { # ACTION
    local name
    if [[ ${stale_units[$service.service]-} ]]; then enable_service; fi
    # On a host with many units, this takes longer than the reload of Consul.
    if [[ $1 != reload ]] || ! changes_only_configuration; then reload_systemd; fi
    while read -r name _; do
        if [[ $name && ${stale_units[$name]-} ]] && ! is_proxy "$name"; then
            start_extra_unit "$name" || fail_change "$(describe_unit_failure "$name")"
        fi
    done <<<"${conf[extra_unit]-}"
    configure_selinux apply
}

# Another minor version can change a server's data so that the old one can't read it. From here on, nothing rolls back.
commit_upgrade() {
    local old_version=${running_version:-${installed[version]-}}
    if [[ $old_version && ${old_version%.*} != "${version%.*}" ]] && has_raft_data "$data_dir"; then
        upgraded_from=$old_version
        write_record "pending=$process restart" "unfinished_upgrade_from=$upgraded_from"
        rm -f "$undo" "$state_dir/$unit.rollback"
        sync_paths "$state_dir"
    fi
}

apply_changes() { # ACTION. If it fails, finish rolls back.
    local started=$SECONDS cause notes=()
    list_new_parents
    keep_old_binary
    archive_old_files
    save_undo
    create_directories
    change_files
    if [[ $has_service_manager ]]; then start_extra_units "$1"; fi
    if [[ $1 ]]; then
        commit_upgrade
        if ! reload_or_restart "${1/#start/restart}" >"$work_dir/cause"; then
            read_text "$work_dir/cause" cause
            fail_change "$service did not $1: ${cause:-$(describe_log "$(control log $((SECONDS - started + 1)))")}"
        fi
        sync_agent_data "$data_dir"
    fi
    if [[ $has_service_manager ]]; then start_proxies; fi
    if [[ $has_turn ]]; then
        require_recovered_proxies
        await_recovery "$host_dir/install.conf" || fail_change "$service has restarted, but $obstacle"
    fi
    if [[ $upgraded_from && ${option[keep-rollback]-} ]]; then notes+=("upgraded_from=$upgraded_from"); fi
    write_record "${notes[@]}"
    rm -f "$state_dir/$unit".{rollback,failed}
    if [[ ${option[keep-rollback]-} && -e $undo ]]; then mv "$undo" "$state_dir/$unit.rollback"; fi
    rm -f "$undo"
    sync_paths "$state_dir" /etc/systemd/system/*.wants # and the links that enable units
    upgraded_from=''
}

stop_service() { # also for the next boot
    if [[ $has_service_manager ]]; then
        control disable &>/dev/null || true
        find_process
        [[ ! $process ]] || fail "$service did not stop"
    fi
    # A service manager that doesn't answer says nothing about its agent. That keeps a file of its data open.
    [[ $old_data_dir && ! $root && -d $old_data_dir/serf ]] || return 0
    if [[ $(find /proc/[0-9]*/fd -lname "$(realpath "$old_data_dir")/serf/*" -print -quit 2>/dev/null) ]]; then
        fail "Consul still runs with $old_data_dir, and $service_manager doesn't stop it. Stop it yourself."
    fi
}

move_data_aside() {
    local aside
    [[ $old_data_dir ]] || return 0
    [[ -e $root$old_data_dir/serf || -e $root$old_data_dir/raft ]] || return 0
    aside=$(mktemp -d "$root$old_data_dir.removed-XXXXXX")
    move_data "$old_data_dir" "${aside#"$root"}"
    # These contain the gossip key and tokens.
    rm -rf "$aside"/{serf/*.keyring,acl-tokens.json,auto-config.json,services,checks}
    report data_moved "${aside#"$root"}" "$node: its data is in ${aside#"$root"}"
}

remove_host() {
    local path others
    if [[ $service_manager != nginx ]]; then stop_service; fi
    remove_fences
    release_units dedicated "${installed[extra_unit]-}"
    while read -r _ path; do
        if [[ $path ]]; then give_back "$path"; fi
    done <<<"${installed[file]-}"
    remove_empty_directories "${installed[parent]-}"
    release_units shared "${installed[extra_unit]-}"
    if [[ $has_service_manager ]]; then
        forget_service
        reload_systemd
        unload_firewall "${installed[firewall]}" "${installed[firewall_name]}"
    fi
    if [[ ${installed[backup_metric]-} ]]; then rm -f "$root${installed[backup_metric]}"; fi
    move_data_aside
    rm -rf "${old_record%state}"{state,firewall,backup,rollback,failed}
    others=("$state_dir"/*.state)
    if [[ ! ${others[*]} && ! ${conf[is_reused]-} ]]; then clean_machine; fi
    sync_paths "$state_dir" "$old_data_dir" /etc/systemd/system/*.wants
}

clean_machine() { # Nothing needs Consul here any more. Snapshots stay, because they can be the last copy of the data.
    local programs=() path link=$root${installed[binary]}
    if [[ -e $state_dir/programs ]]; then mapfile -t programs <"$state_dir/programs"; fi
    rm -f -- "${programs[@]/#/$root}" "$state_dir"/{programs,*.lock,*.deployment}
    if [[ -L $link && ! -e $link ]]; then rm -f "$link"; fi
    while IFS= read -r path; do
        if [[ ! -e $root$path ]]; then give_back "$path"; fi
    done < <(find "$state_dir/originals" ! -type d -printf '/%P\n' 2>/dev/null)
}
