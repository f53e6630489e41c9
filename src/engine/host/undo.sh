# Writes and reads the undo archive, a tar file with everything that rollback.sh needs to undo a change.
#
# Besides the old files, it contains notes with KEY=VALUE lines:
#   service, service_manager, data_dir              their values before the change
#   new_service, new_service_manager, new_data_dir  their values after it
#   process, version, record   the process that ran before, its version of Consul, and the path of the old record
#   is_enabled                 set if the service was stopped, but enabled
#   stopped_nginx              if the change needs nginx, and that was stopped: its state, such as "disabled"
#   is_first                   set if no agent had run here before
#   admit, keyring             the options of the run
#   new_file, new_directory, new_unit   each thing that the change adds, and a rollback removes
#   old_unit                   each existing unit that the change restarts, and a rollback restarts again
#   running_unit               "NAME [STATE]" for each other unit that ran before, with a state such as "enabled"
#   firewall, firewall_name, firewall_script   the new rules, if they have another name than the old ones
#   owner                      the agent's UID:GID before the change
#   new_owner, written_directory, own_directory, agent_file   what give_back_files needs, if the owner changes
#   api, ca, cert, key, binary   how to reach the agent once it runs with the new files
#   holds_lock, interrupts_proxy, healthy_service, changed_check   what --restart-when-safe knew before the change
#
# Globals read: conf (install.conf), installed (the record of the last run), option (the command line),
#   process (PID:START_TIME of the running service), root (the path prefix of an image),
#   stale_units (the units to restart), changed_directories, changed_files, changes_owner, data_dir, has_saved_tokens,
#   has_service_manager, healthy_before, interrupts_proxy, is_copy, is_occupied, is_takeover, kind_of, old_data_dir,
#   old_record_file, old_service, old_service_manager, planned_action, previous_owner, record_file, removed_files,
#   running_version, service, service_manager, state_dir, undo_archive, unit, wanted_paths, work_dir
# Globals set: changed_checks, has_saved_undo, holds_restart_lock

declare -A undo_notes=() # what read_undo_notes has read

# Writes undo_archive, and sets has_saved_undo. Paths in the archive start with "./", and are relative to root.
save_undo_archive() {
    local path notes=$STATE_DIR/$unit.new/list
    local archived=(".$STATE_DIR" ".$notes")
    local affected=("${changed_directories[@]}" "${changed_files[@]}" "${removed_files[@]}")
    affected+=("${record_file#"$root"}" "${old_record_file#"$root"}")
    while IFS= read -r path; do
        if [[ $path ]]; then affected+=("$STATE_DIR/originals$path"); fi
    done < <(list_originals && printf '%s\n' "${removed_files[@]}")
    if [[ -e $state_dir/$unit.copied ]]; then affected+=("$STATE_DIR/$unit.copied"); fi
    if [[ $has_saved_tokens ]]; then affected+=("$old_data_dir/acl-tokens.json"); fi
    # The keyrings get an inner archive, which the agent's user packs and unpacks.
    if [[ ${option[keyring]} == reset ]]; then
        run_as "$previous_owner" "$old_data_dir" tar -c --ignore-failed-read serf/{local,remote}.keyring \
            >"$work_dir/keyring" 2>/dev/null
        archived+=(".$STATE_DIR/$unit.new/keyring")
    fi
    print_undo_notes >"$root$notes"
    print_safety_state >>"$root$notes"
    for path in "${affected[@]}"; do
        if [[ -e $root$path || -L $root$path ]]; then
            archived+=(".$path")
        else
            echo "new_file=$path" >>"$root$notes"
        fi
    done
    tar -C "$root/" --format=posix --no-recursion --hard-dereference -cf "$work_dir/undo" "${archived[@]}"
    sync_paths "$work_dir/undo"
    has_saved_undo=1
    mv "$work_dir/undo" "$undo_archive"
    sync_paths "$state_dir"
}

print_undo_notes() {
    local name path staged owner
    printf '%s\n' "service=$old_service" "service_manager=$old_service_manager" "data_dir=$old_data_dir"
    printf '%s\n' "new_service=$service" "new_service_manager=$service_manager" "new_data_dir=$data_dir"
    printf '%s\n' "process=$process" "version=${running_version:-${installed[version]-}}" "record=$old_record_file"
    printf '%s\n' "admit=${option[admit]-}" "keyring=${option[keyring]}"
    if [[ ! ${installed[node]-}$is_takeover$is_occupied && ! ($is_copy && $process) ]]; then echo is_first=1; fi
    if [[ $has_service_manager && ! $process && $old_service_manager == systemd ]]; then
        if systemctl is-enabled "$old_service" &>/dev/null; then echo is_enabled=1; fi
    fi
    if [[ ! $is_copy || ! $process ]]; then
        print_setting new_unit "$(subtract_units "$(list_units conf)" "$(list_units installed)")"
    fi
    while read -r name _; do
        if [[ $name && ${stale_units[$name]-} ]]; then echo "old_unit=$name"; fi
    done <<<"${installed[extra_unit]-}"
    if [[ $has_service_manager && ${conf[nginx_file]-} ]] && ! systemctl is-active --quiet nginx; then
        echo "stopped_nginx=$(systemctl is-enabled nginx)"
    fi
    if [[ $has_service_manager ]]; then print_setting running_unit "$(list_running_units)"; fi
    if renames_firewall; then
        for name in firewall firewall_name firewall_script; do
            print_setting "$name" "${conf[$name]-}"
        done
    fi
    echo "owner=$previous_owner"
    if [[ $changes_owner ]]; then
        get_agent_owner owner
        echo "new_owner=$owner"
        print_setting written_directory "$(list_written_directories)"
        print_setting own_directory "$(list_own_directories)"
        print_setting agent_file "${conf[agent_file]-}"
    fi
    for path in "${wanted_paths[@]}"; do
        if [[ ${kind_of[$path]} == parent && ! -e $root$path ]]; then echo "new_directory=$path"; fi
    done
    for path in "${changed_files[@]}"; do # A killed run can leave the temporary copy of a file behind.
        get_staging_path "$path" staged
        echo "new_file=${staged#"$root"}"
    done
}

# Prints each of the other units that runs now, and that the change restarts or stops. Our own have their state too.
list_running_units() {
    local name kind
    while read -r name kind; do
        [[ $name && $kind != oneshot && ${stale_units[$name]-} ]] || continue
        # Another kind of firewall has a unit with the same name, and a rollback loads the old rules anyway.
        if [[ $name != "$unit-firewall.service" ]] && systemctl is-active --quiet "$name"; then
            echo "$name $(systemctl is-enabled "$name")"
        fi
    done < <(printf '%s\n' "${conf[extra_unit]-}" "${installed[extra_unit]-}" | sort -u)
    if [[ $planned_action == restart ]]; then list_running_dependents; fi
}

# With these notes, a later run with --restart-when-safe can roll back as carefully as this one.
print_safety_state() {
    local key name
    for key in api ca cert key binary; do
        echo "$key=${conf[$key]-}"
    done
    printf '%s\n' "holds_lock=$holds_restart_lock" "interrupts_proxy=$interrupts_proxy"
    for name in "${healthy_before[@]}"; do
        echo "healthy_service=$name"
    done
    for name in "${!changed_checks[@]}"; do
        echo "changed_check=${changed_checks[$name]} $name"
    done
}

# Sets holds_restart_lock, healthy_before and changed_checks from undo_notes.
restore_safety_state() {
    local seconds name
    holds_restart_lock=${undo_notes[holds_lock]-}
    if [[ ${undo_notes[healthy_service]-} ]]; then mapfile -t healthy_before <<<"${undo_notes[healthy_service]}"; fi
    while read -r seconds name; do
        if [[ $name ]]; then changed_checks[$name]=$seconds; fi
    done <<<"${undo_notes[changed_check]-}"
}

read_undo_notes() {
    undo_notes=()
    read_settings <(tar -xOf "$undo_archive" ".$STATE_DIR/$unit.new/list") undo_notes
}

# Extracts and syncs each file as .NAME.new, and then renames it. So a power cut leaves no half-written file.
extract_old_files() {
    local name staged directories=() names=() staged_files=() i
    while IFS= read -r name; do
        if [[ $name == */ ]]; then
            directories+=("$name")
        else
            get_staging_path "${name#.}" staged
            names+=("$name")
            staged_files+=("$staged")
        fi
    done < <(tar --quoting-style=literal -tf "$undo_archive" | sort -u)
    local extract=(tar -C "$root/" --no-recursion --no-unquote -xpf "$undo_archive")
    (umask 022 && "${extract[@]}" "${directories[@]}") || return
    # This extracts ./etc/a.hcl as ./etc/.a.hcl.new. The flag S leaves the targets of symbolic links unchanged.
    (umask 022 && "${extract[@]}" --transform 's|[^/]*$|.&.new|S' "${names[@]}") || return
    sync_paths "${staged_files[@]}"
    for i in "${!names[@]}"; do
        mv -fT "${staged_files[i]}" "$root${names[i]#.}" || return
    done
    restore_labels "${names[@]#.}"
    sync_paths "${names[@]#.}"
}
