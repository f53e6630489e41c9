# Tests that a server's backup script works, and reports that to the engine.
# The empty file UNIT.backup in the state directory means that a backup has succeeded with the installed files.
#
# Globals read: conf (install.conf), option (the command line), changed_files, effect_of, has_service_manager, kind_of,
#   node, service_manager, state_dir, unit

# The script names its snapshots DATACENTER-TIME-NODE.snap, with an optional suffix of eight characters after the node.
has_snapshot_file() {
    local files=("${conf[backup_dir]}/${conf[datacenter]}"-*Z-"$node"{,.????????}.snap)
    [[ ${files[*]} ]]
}

# Succeeds if the run changes the backup's script, a secret such as its token, or a file such as the agent's unit.
may_change_break_backup() {
    local path
    for path in "${changed_files[@]}"; do
        if [[ ${kind_of[$path]} == secret_file || ${effect_of[$path]} == restart || $path == "${conf[backup]-}" ]]; then
            return 0
        fi
    done
    return 1
}

# Succeeds if a backup has worked with the installed files, and systemd doesn't list the backup's unit as failed.
is_backup_proven() {
    [[ -e $state_dir/$unit.backup ]] || return 1
    [[ $service_manager != systemd ]] || ! systemctl is-failed --quiet "$unit-backup.service"
}

# Runs the backup once. A server that isn't the leader may succeed without saving a snapshot.
prove_backup() {
    local output
    rm -f "$state_dir/$unit.backup"
    if [[ $service_manager != systemd ]]; then
        output=$("${conf[backup]}" 2>&1) || fail "the backup failed: $output"
    else
        systemctl start "$unit-backup.service" 2>/dev/null || fail "$(describe_unit_failure "$unit-backup.service")"
    fi
    : >"$state_dir/$unit.backup"
}

# With --backup, runs the backup unless it is known to work. Otherwise, tells the engine if that is still to do.
prove_or_report_backup() {
    local is_preview=$1
    [[ $has_service_manager && ${conf[backup]-} ]] || return 0
    if [[ ! $is_preview && ${option[backup]-} ]]; then
        if ! is_backup_proven || ! has_snapshot_file; then prove_backup; fi
    elif ! is_backup_proven || { [[ $is_preview ]] && may_change_break_backup; }; then
        report backup unproven
    fi
    if has_snapshot_file; then report has_backup yes; fi
}
