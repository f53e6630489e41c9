# Undoes a change: restores the old files from the undo archive, and brings the service back to its earlier state.
# That happens when a change fails, when an earlier run was interrupted, and for the subcommand rollback.
#
# undo_notes has the state from before the change, and under new_ keys what the change has added (see undo.sh).
#
# Globals read: conf (install.conf), installed (the record of the last run), obstacle (why the host must wait),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), binary, data_dir,
#   has_service_manager, healthy_before, is_interrupting, record_file, service, state_dir, undo_archive, undo_notes,
#   unit, version, work_dir

# The subcommand rollback uses the undo archive that `apply --keep-rollback` has kept as UNIT.rollback.
run_rollback() {
    # The record has one of these keys after a server's upgrade to a new minor version, which can't be rolled back.
    local old_version=${installed[upgraded_from]-${installed[unfinished_upgrade_from]-}}
    if [[ $old_version ]]; then
        fail "$(describe_irreversible_upgrade "$old_version")"
    elif [[ ! -e $state_dir/$unit.rollback ]] || is_other_host_installed; then
        report_summary 'nothing to roll back'
        return
    fi
    mv "$state_dir/$unit.rollback" "$undo_archive"
    roll_back || exit 1
    reopen_listeners_after_rollback
    report rolled_back yes
    report_summary 'rolled back'
}

# Rolls back the change of this run, while the script exits. Subshells keep a failure from skipping the cleanup.
roll_back_failed_change() {
    read_undo_notes
    if restarts_only_when_safe && ! may_roll_back; then
        warn "the new files stay, because $(describe_unsafe_rollback)"
        return 0
    fi
    select_agent_api installed
    if (roll_back); then
        warn 'the old files are back'
        (reopen_listeners_after_rollback)
    fi
    if restarts_only_when_safe; then await_recovery_after_rollback || true; fi
}

# Rolls back the change of an earlier run that was killed, or whose rollback wasn't safe.
roll_back_interrupted_run() {
    # These are local, because the run reads the record and the process again after the rollback.
    local process=''
    local -A installed=()
    if ! is_undo_archive_usable; then
        rm -f "$undo_archive"
        return 0
    fi
    read_settings "${undo_notes[record]-$record_file}" installed
    if restarts_only_when_safe; then
        restore_safety_state
        may_roll_back || fail "the last run didn't finish, and $(describe_unsafe_rollback)" "$EXIT_PENDING"
        # If that run has noted no healthy services, those that are healthy now must come back.
        if [[ $is_interrupting && ! ${healthy_before[*]} ]]; then note_health_before_change || true; fi
    fi
    select_agent_api installed
    roll_back || true
    # If the run went on, it would take the services that haven't recovered for ones that had failed before.
    if restarts_only_when_safe && ! await_recovery_after_rollback; then
        fail "the last run didn't finish, and the host hasn't recovered after its rollback."
    fi
}

describe_unsafe_rollback() {
    echo "a rollback isn't safe now: $obstacle. The next run tries again. To roll back anyway, use --restart."
}

# Succeeds if the change moves data_dir, gives it another owner, or deletes the keyrings.
must_stop_to_restore_data() {
    if [[ ${undo_notes[new_owner]-} ]]; then return 0; fi
    [[ ${undo_notes[data_dir]} != "${undo_notes[new_data_dir]}" || ${undo_notes[keyring]} == reset ]]
}

# Returns false if a power cut has damaged the archive. It also does if a server has since started with a new minor
# version, as after a reboot, because the old version may not be able to read its data.
# If the archive is readable, this also sets undo_notes.
is_undo_archive_usable() {
    local binary_version process
    [[ -s $undo_archive ]] || return 1
    tar -tf "$undo_archive" &>/dev/null || return 1
    read_undo_notes
    # The versions only matter if Consul can have started here, and if the old version is known.
    [[ $has_service_manager && $binary && ${undo_notes[version]-} ]] || return 0
    has_raft_data "$data_dir" || return 0
    read_process
    if [[ $process == "${undo_notes[process]}" ]]; then return 0; fi
    binary_version=$(read_consul_version "$binary")
    [[ ! $binary_version || ${binary_version%.*} == "${undo_notes[version]%.*}" ]]
}

# Returns false if the service or another unit doesn't work with the old files either.
# The undo archive is deleted in that case too.
roll_back() {
    local status=0
    read_undo_notes
    if [[ $has_service_manager ]]; then stop_new_service_if_required; fi
    restore_files_and_data
    note_data_of_failed_installation
    if [[ $has_service_manager ]]; then
        restore_old_service || status=1
        restore_running_units || status=1
    fi
    rm -f "$undo_archive"
    sync_paths "$state_dir"
    return $status
}

# Stops what can't keep running while the old files come back. The two locals select the service for control_service.
stop_new_service_if_required() {
    local service_manager=${undo_notes[new_service_manager]-} service=${undo_notes[new_service]-}
    local earlier_service=${undo_notes[service_manager]}/${undo_notes[service]}
    # Disable the new service if none ran before the change, or if the old one has another name or service manager.
    if [[ ! ${undo_notes[process]} || $earlier_service != "$service_manager/$service" ]]; then
        control_service disable &>/dev/null || true
    elif must_stop_to_restore_data; then
        control_service stop &>/dev/null || true
    elif [[ $service_manager == commands ]] && read_process && [[ $process != "${undo_notes[process]}" ]]; then
        # The user's service manager may keep restarting a failed agent, even when only half of the files are back.
        control_service stop &>/dev/null || true
    fi
    # An nginx that only this change has started serves nothing that worked before.
    if [[ ${undo_notes[stopped_nginx]-} ]]; then systemctl stop nginx 2>/dev/null || true; fi
    if [[ ${undo_notes[stopped_nginx]-} == disabled ]]; then systemctl disable --quiet nginx 2>/dev/null || true; fi
    stop_dedicated_units "${undo_notes[new_unit]-}"
    if [[ ${undo_notes[firewall]-} ]]; then (unload_firewall undo_notes) || true; fi
}

restore_files_and_data() {
    local path
    if [[ ${undo_notes[new_owner]-} ]]; then give_back_files; fi
    if [[ ${undo_notes[data_dir]-} != "${undo_notes[new_data_dir]-}" ]]; then
        move_data "${undo_notes[new_data_dir]}" "${undo_notes[data_dir]}"
    fi
    while IFS= read -r path; do
        if [[ $path ]]; then rm -f "$root$path"; fi
    done <<<"${undo_notes[new_file]-}"
    remove_empty_directories "${undo_notes[new_directory]-}"
    extract_old_files || fail "the old files could not be restored. They are in $undo_archive."
    if [[ ${undo_notes[keyring]-} == reset ]]; then
        run_as "${undo_notes[owner]}" "${undo_notes[data_dir]}" tar -x <"$work_dir/keyring"
    fi
}

# Reloads the service if its old process still runs, and otherwise restarts it. A service that was stopped stays so.
restore_old_service() {
    local service_manager=${undo_notes[service_manager]} service=${undo_notes[service]} action=restart status=0
    restart_shared_units "${undo_notes[new_unit]-}" || true # restore_running_units tries again, and reports it.
    restore_extra_units || status=1
    if [[ ${undo_notes[is_enabled]-} ]]; then systemctl enable "$service" &>/dev/null || true; fi
    read_process
    if [[ $process == "${undo_notes[process]}" ]]; then action=reload; fi
    if [[ $action == restart ]]; then require_lock_after_rollback_writes; fi
    # undo_notes[process] is empty if the service was stopped before the change.
    if [[ ${undo_notes[process]} ]] && ! reload_or_restart $action >/dev/null; then
        report_failed_rollback "${undo_notes[version]}"
        return 1
    fi
    return $status
}

# Restarts the other units whose files are back. Returns false if the firewall doesn't load its old rules.
restore_extra_units() {
    local name status=0
    # These locals hide the globals, so that start_extra_unit loads the firewall with the settings of the old record.
    local -A conf=() option=([admit]=${undo_notes[admit]})
    read_settings "${undo_notes[record]}" conf
    reload_systemd
    for name in ${undo_notes[old_unit]-}; do
        if unit=${conf[unit]} start_extra_unit "$name"; then continue; fi
        if [[ $name == "${conf[unit]}-firewall.service" ]]; then
            warn "the rollback is incomplete: $(describe_unit_failure "$name")"
            status=1
        elif [[ ${undo_notes[running_unit]-} != *"$name "* ]]; then # restore_running_units reports the others.
            warn "$(describe_unit_failure "$name")"
        fi
    done
    return $status
}

# Starts each other unit that ran before the change, and is stopped now. Returns false if one stays stopped.
restore_running_units() {
    local name state status=0
    while read -r name state; do
        [[ $name ]] || continue
        if [[ $state == enabled ]]; then systemctl enable --quiet "$name" 2>/dev/null || true; fi
        if systemctl is-active --quiet "$name"; then continue; fi
        systemctl reset-failed "$name" 2>/dev/null || true
        # A simple service counts as started at once, even if it exits a moment later.
        if systemctl start "$name" 2>/dev/null && sleep 1 && retry 10 systemctl is-active --quiet "$name"; then
            continue
        fi
        warn "the rollback is incomplete: $name ran before, and is stopped now. $(describe_unit_failure "$name")"
        status=1
    done <<<"${undo_notes[running_unit]-}"
    return $status
}

describe_service() {
    local suffix_if_running=${1-}
    read_process
    if [[ $process ]]; then
        echo "$service runs$suffix_if_running"
    else
        echo "$service is down"
    fi
}

report_failed_rollback() {
    local old_version=$1
    local fix=''
    if [[ ${conf[install]-} == external && $old_version && $old_version != "$version" ]]; then
        fix=" Consul $old_version ran before: install it again, and set consul.version to $old_version."
    fi
    warn "the old files are back, but $(describe_service ' with errors').$fix"
}

describe_irreversible_upgrade() {
    local old_version=$1
    local step="set consul.version to $old_version"
    if [[ ${conf[install]} == external ]]; then step="install Consul $old_version again, $step"; fi
    echo "$(describe_service), and keeps Consul $version, which may have changed its data." \
        "Consul $old_version ran before." \
        "To roll back, $step, and restore the snapshot from before the upgrade."
}
