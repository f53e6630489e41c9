# Starts and ends a run: locks the script's state directory, so that only one install.sh works on a machine, and cleans
# up when the script exits. If a change is unfinished at that point, the cleanup rolls it back.
#
# Globals read: installed (the record of the last run), root (the path prefix of an image), has_saved_undo, subcommand,
#   unit, upgraded_from
# Globals set: old_record_file, record_file, state_dir, undo_archive, work_dir

# Locks the state directory, creates work_dir, and makes end_run run at exit. Sets write_error if the disk refuses that.
begin_run() {
    state_dir=$root$STATE_DIR
    record_file=$state_dir/$unit.state
    old_record_file=$record_file
    undo_archive=$state_dir/$unit.undo
    work_dir=$state_dir/$unit.new
    if [[ ! -d $root/var/lib ]]; then (umask 022 && mkdir -p "$root/var/lib"); fi
    # Descriptor 9 holds the lock. The run that we wait for may delete the directory, and then we lock a new one.
    until [[ /dev/fd/9 -ef $state_dir ]]; do
        if [[ ! -d $state_dir ]]; then try_to_write mkdir -p "$state_dir" || return 0; fi
        exec 9<"$state_dir" || continue
        flock -w 300 9 || fail 'another install.sh is running on this machine'
    done
    try_to_write create_work_dir || return 0
    trap 'end_run $?' EXIT
    trap 'fail "install.sh was interrupted"' HUP INT TERM
    trap 'exit 1' PIPE
    exec 2>>"$work_dir/errors"
}

create_work_dir() {
    if [[ -e $work_dir ]]; then rm -rf "$work_dir" || return; fi
    mkdir "$work_dir"
}

# Prints what other programs have written to stderr, with the host's name and without secrets.
print_collected_errors() {
    local line lines
    [[ -s $work_dir/errors ]] || return 0
    # Read all lines first. If the SSH connection is gone, each attempt to print adds another error to the file.
    mapfile -t lines <"$work_dir/errors"
    for line in "${lines[@]}"; do
        warn "$line"
    done
    : >"$work_dir/errors"
}

# Runs at exit. A server's upgrade can't be rolled back, so if one has failed, this only says what the user can do.
end_run() {
    local exit_code=$1
    local old_version=${upgraded_from:-${installed[unfinished_upgrade_from]-}}
    set +e
    trap - EXIT
    trap '' HUP INT TERM PIPE
    print_collected_errors
    # A successful change leaves no undo_archive. So if this run has written one that still exists, its change has
    # failed.
    if [[ -e $undo_archive && $has_saved_undo ]]; then roll_back_failed_change; fi
    if [[ $upgraded_from ]]; then abandon_lock 'the upgrade has failed'; fi
    release_lock_if_held
    if [[ $exit_code != 0 && $subcommand == apply && $old_version ]]; then
        warn "$(describe_irreversible_upgrade "$old_version")"
    fi
    print_collected_errors
    exec 2>&3 # Descriptor 3 is the caller's stderr.
    rm -rf "$work_dir"
    if [[ -d $state_dir/originals ]]; then find "$state_dir/originals" -type d -empty -delete; fi
    if [[ ! -e $record_file ]]; then # Nothing is installed, so leave nothing behind.
        rm -f "$state_dir/$unit".{firewall,standalone}
        rmdir "$state_dir" 2>/dev/null
    fi
    exit "$exit_code"
}
