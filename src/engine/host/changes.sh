# Changes the host: installs the files that compare.sh has found to differ, and starts, reloads or restarts the service.
# The old files are saved in undo_archive first. If the script exits while that archive exists, it rolls back.
#
# Globals read: attributes_of (the wanted MODE UID GID), conf (install.conf), installed (the record of the last run),
#   obstacle (why the host must wait), option (the command line), process (PID:START_TIME of the running service),
#   root (the path prefix of an image), stale_units (the units to restart), changed_files, changes_owner, config_dir,
#   data_dir, export_conf, failed_unit, has_saved_tokens, has_service_manager, holds_restart_lock, interruption,
#   kind_of, old_data_dir, old_record_file, old_service, old_service_manager, removed_files, running_version, service,
#   service_manager, source_of, state_dir, undo_archive, unit, version, work_dir
# Globals set: upgraded_from

# What Consul keeps in its data_dir. The directory can contain other things too.
readonly CONSUL_DATA=(acl-tokens.json auto-config.json checkpoint-signature checks node-id proxy raft serf
    server_metadata.json services)

stopped_dependents='' # the units that have stopped together with the old service

# The action is start, reload, restart, or empty if only files change.
apply_changes() {
    local action=$1 started_at=$SECONDS
    add_missing_parents
    keep_old_binary
    archive_old_files
    save_undo_archive
    configure_selinux
    create_directories
    save_originals
    require_valid_supervisor_file
    stop_service_if_data_changes
    change_agent_data
    change_files
    if [[ $has_service_manager ]]; then start_stale_units "$action"; fi
    if [[ $action ]]; then
        require_lock_after_writes "$interruption"
        disable_rollback_if_upgrading
        if [[ $action == restart ]]; then deregister_removed_services; fi
        activate_new_files "$action" "$started_at"
        start_stopped_dependents
    fi
    select_agent_api conf
    require_rejoined_agent
    if [[ $has_service_manager ]]; then
        require_working_load_balancer_and_sites
        restart_stale_proxies
    fi
    if [[ $holds_restart_lock ]]; then # Only --restart-when-safe takes that lock.
        require_recovered_proxies
        await_recovery "$interruption" "${export_conf[checks]-}" || fail_change "after the change, $obstacle"
    fi
    commit_change
}

# Ends the script, which rolls back. Later runs then refuse the same export.
fail_change() {
    local message=$1
    if note_failed_export "$message"; then message+=$'\n'$TRY_AGAIN; fi
    fail "$message"
}

# Creates the agent's user and group if they are missing. read_account_id gives a missing account the ID 0.
create_user() {
    local id
    [[ ${conf[user]-} && $EUID == 0 && -f $root/etc/passwd ]] || return 0
    read_account_id group "${conf[group]}" id
    if [[ ${conf[group]} != root && $id == 0 ]]; then
        groupadd --system --prefix "$root/" "${conf[group]}"
    fi
    read_account_id passwd "${conf[user]}" id
    if [[ ${conf[user]} != root && $id == 0 ]]; then
        useradd --system --prefix "$root/" --gid "${conf[group]}" --home-dir /nonexistent --no-create-home \
            --shell /usr/sbin/nologin "${conf[user]}"
    fi
}

# supervisor starts none of its programs if it rejects one file. So it reads the new one before anything stops.
require_valid_supervisor_file() {
    local answer path=${conf[unit_file]-}
    [[ $has_service_manager && $service_manager == supervisor ]] && contains "$path" "${changed_files[@]}" || return 0
    local changed_files=("$path") # This hides the global, so that only this file is written.
    write_changed_files
    # supervisor 3 exits with 0 after an error.
    if ! answer=$(supervisorctl reread 2>&1) || [[ $answer == *ERROR:* ]]; then
        fail_change "supervisor rejects its new configuration: $answer"
    fi
}

# The old service must stop before its data moves or gets another owner, before its keyring is deleted, and before
# another service replaces it.
stop_service_if_data_changes() {
    [[ $has_service_manager ]] || return 0
    if is_service_moving || [[ $changes_owner || ${option[keyring]} == reset ]]; then
        require_lock_after_writes restart
        stopped_dependents=$(list_running_dependents)
        with_old_service control_service disable &>/dev/null || true
    fi
}

# After a stop and a start, unlike after a restart, systemd leaves the units stopped that require the agent.
# They can't start if the agent's unit has another name now. The plan warns about that.
start_stopped_dependents() {
    local name
    [[ $old_service_manager/$old_service == "$service_manager/$service" ]] || return 0
    for name in $stopped_dependents; do
        systemctl start -- "$name" 2>/dev/null || fail_change "$(describe_unit_failure "$name")"
    done
}

# Repairs, moves and hands over the agent's data, and deletes the keyrings and saved tokens that compare.sh has marked.
change_agent_data() {
    repair_agent_data
    if [[ $old_data_dir != "$data_dir" ]]; then move_data "$old_data_dir" "$data_dir"; fi
    if [[ $changes_owner ]]; then hand_over_files; fi
    if [[ ${option[keyring]} == reset ]]; then
        rm -f "$root$data_dir"/serf/{local,remote}.keyring
    fi
    if [[ $has_saved_tokens ]]; then delete_saved_tokens; fi
    # Forget that the backup has worked. On a server without data, it may have worked for an earlier cluster.
    if may_change_break_backup || ! has_raft_data "$data_dir"; then
        rm -f "$state_dir/$unit.backup"
    fi
}

# Moves only what CONSUL_DATA lists. Fails if both directories have an agent's data.
move_data() {
    local from=$1 to=$2
    local name
    if [[ -e $root$from/serf && -e $root$to/serf ]]; then
        fail "$to already has the data of an agent. Move it away."
    fi
    for name in "${CONSUL_DATA[@]}"; do
        [[ -e $root$from/$name ]] || continue
        mv -T "$root$from/$name" "$root$to/$name"
        restore_labels "$to/$name"
    done
}

# Deletes the tokens from the agent's acl-tokens.json that would override the configured ones.
delete_saved_tokens() {
    # With the name "agent", sed turns {"default":"A","agent":"B"} into {"default":"A"}.
    local any_name=${conf[configured_token]//$'\n'/|}
    local delete_tokens="s/\"($any_name)\": *\"[^\"]*\",?//g" delete_last_comma='s/, *\}/}/'
    as_agent_user "$data_dir" sed -Ei -e "$delete_tokens" -e "$delete_last_comma" acl-tokens.json
}

# Removes the files and units that the host no longer needs, and writes the changed files.
change_files() {
    local path dropped_units
    dropped_units=$(subtract_units "$(list_units installed)" "$(list_units conf)")
    stop_dedicated_units "$dropped_units"
    if renames_firewall; then unload_firewall installed; fi
    for path in "${removed_files[@]}"; do
        remove_file_and_restore_original "$path"
    done
    restart_shared_units "$dropped_units" || fail_change "$(describe_unit_failure "$failed_unit")"
    if [[ $has_service_manager && $old_service_manager/$old_service != "$service_manager/$service" ]]; then
        unload_old_service
    fi
    write_changed_files
    if [[ ${removed_files[*]} ]]; then remove_empty_directories "${installed[parent]-}"; fi
}

# Sets the variable to the temporary name of a file, DIRECTORY/.NAME.new. No program loads a file with such a name.
get_staging_path() {
    local path=$1 variable=$2
    printf -v "$variable" %s "$root${path%/*}/.${path##*/}.new"
}

# Writes and syncs each file under a temporary name, and then renames it. So a power cut leaves no half-written file.
write_changed_files() {
    local path mode uid gid staged staged_files=()
    local -A targets=()
    for path in "${changed_files[@]}"; do
        if [[ ${kind_of[$path]} == link ]]; then continue; fi
        read -r mode uid gid <<<"${attributes_of[$path]}"
        if [[ ! -d $root${path%/*} ]]; then (umask 022 && mkdir -p "$root${path%/*}"); fi
        get_staging_path "$path" staged
        install -m "$mode" "${source_of[$path]}" "$staged"
        if [[ $EUID == 0 ]]; then chown -h "$uid:$gid" "$staged"; fi
        staged_files+=("$staged")
        targets[$staged]=$root$path
    done
    sync_paths "${staged_files[@]}"
    for staged in "${staged_files[@]}"; do
        mv -fT "$staged" "${targets[$staged]}"
    done
    for path in "${changed_files[@]}"; do
        if [[ ${kind_of[$path]} == link ]]; then ln -sfn "${source_of[$path]}" "$root$path"; fi
    done
    label_new_files "${changed_files[@]}"
    sync_paths "${changed_files[@]}" "${removed_files[@]}" "$data_dir"
}

# Succeeds if all changed and removed files are in config_dir, and stale_units is empty.
changes_only_config_dir() {
    local path
    [[ $config_dir && ! ${stale_units[*]} ]] || return 1
    for path in "${changed_files[@]}" "${removed_files[@]}"; do
        [[ $path == "$config_dir"/* ]] || return 1
    done
}

# Starts or restarts units such as the firewall and the DNS resolver. Proxies follow later, after the agent.
start_stale_units() {
    local action=$1
    local name
    if [[ ${stale_units[$service.service]-} ]]; then enable_service; fi
    # Skip systemd's reload where possible. On a host with many units, it takes longer than Consul's.
    if [[ $action != reload ]] || ! changes_only_config_dir; then reload_systemd; fi
    while read -r name _; do
        if [[ $name && ${stale_units[$name]-} ]] && ! is_proxy_unit "$name"; then
            start_extra_unit "$name" || fail_change "$(describe_unit_failure "$name")"
        fi
    done <<<"${conf[extra_unit]-}"
}

# A new minor version can change a server's data so that the old version can't read it. So this deletes the undo archive
# before that version starts, and records that the restart is still to do.
disable_rollback_if_upgrading() {
    local old_version=${running_version:-${installed[version]-}}
    # ${version%.*} is the minor version, such as 1.21 for 1.21.4.
    if [[ $old_version && ${old_version%.*} != "${version%.*}" ]] && has_raft_data "$data_dir"; then
        upgraded_from=$old_version
        write_record "pending=$process restart" "unfinished_upgrade_from=$upgraded_from"
        rm -f "$undo_archive" "$state_dir/$unit.rollback"
        sync_paths "$state_dir"
        require_lock_after_writes restart
    fi
}

# Before Consul 1.9.5, an agent deregisters a service only with that service's token, which it forgets at a restart. A
# removed service would then stay in the catalog for good (hashicorp/consul#9683). So the old process reloads first.
deregister_removed_services() {
    local files="${changed_files[*]} ${removed_files[*]}"
    [[ $process && ${conf[agent_token]-} && $files == *"$config_dir"/@(secrets.json|service-)* ]] || return 0
    if is_older_version "$version" 1.9.5 && ! is_service_moving && control_service reload &>/dev/null; then
        sleep 3 # The agent tells the servers in the background.
    fi
}

# Starts, reloads or restarts the service. If that fails, the cause comes from its log since started_at.
activate_new_files() {
    local action=$1 started_at=$2 operation=restart cause
    if [[ $action == reload ]]; then operation=reload; fi
    if ! reload_or_restart $operation >"$work_dir/cause"; then
        read_text "$work_dir/cause" cause
        if [[ ! $cause ]]; then
            cause=$(describe_log "$(control_service log $((SECONDS - started_at + 1)))")
        fi
        fail_change "$service did not $action: $cause"
    fi
    sync_agent_data "$data_dir"
}

# UNIT.standalone exists while the engine has never changed this host. The record alone would tell the engine that it
# has run before, and has lost its state.
note_standalone_use() {
    if [[ ${option[porcelain]-} && ! ${conf[is_export]-} ]]; then
        rm -f "$state_dir/$unit.standalone"
    elif [[ ! ${installed[node]-} || -e ${old_record_file%.state}.standalone ]]; then
        : >"$state_dir/$unit.standalone"
    fi
}

# Records the successful change. With --keep-rollback, the undo archive stays for the subcommand rollback.
commit_change() {
    note_standalone_use
    if [[ $upgraded_from && ${option[keep-rollback]-} ]]; then
        write_record "upgraded_from=$upgraded_from"
    else
        write_record
    fi
    rm -f "$state_dir/$unit".{rollback,failed,attempt,copied}
    if [[ ${option[keep-rollback]-} && -e $undo_archive ]]; then
        mv "$undo_archive" "$state_dir/$unit.rollback"
    fi
    rm -f "$undo_archive"
    sync_paths "$state_dir" /etc/systemd/system/*.wants # The links in *.wants enable the units.
    upgraded_from=''
}
