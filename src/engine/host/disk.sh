# Copes with failing disks: syncs files so that they survive a power cut, repairs the files that a power cut has left
# empty, and stops the agent on a disk that is read-only or hangs.
#
# Globals read: installed (the record of the last run), is_occupied (another agent has the unit),
#   option (the command line), root (the path prefix of an image), has_service_manager, old_data_dir, previous_owner,
#   service_manager, subcommand
# Globals set: write_error

readonly DISK_SECONDS=20 # how long one small write may take

empty_data_files=() # the empty files of the agent, relative to its data_dir

# Usage: sync_paths PATH...
# Syncs the paths that exist, and their parent directories. Syncing the whole file system could take minutes.
sync_paths() {
    local path
    local -A existing=()
    [[ ! $root ]] || return 0 # An image is synced when it is unmounted.
    for path; do
        if [[ -e $path ]]; then existing[$path]=1; fi
        if [[ -d ${path%/*} ]]; then existing[${path%/*}]=1; fi
    done
    if ((${#existing[@]})); then sync -- "${!existing[@]}"; fi
}

# Syncs the files of a data_dir that Consul doesn't sync itself. That includes its deletion of peers.json, because that
# file would start a second recovery if it came back.
sync_agent_data() {
    local directory=$1
    if [[ $directory ]]; then
        sync_paths "$directory"/{node-id,acl-tokens.json,auto-config.json,serf/*.keyring,raft/peers.json}
    fi
}

# Usage: try_to_write COMMAND...
# Runs a command that writes to the disk. If it fails or hangs, sets write_error and returns false.
try_to_write() {
    local output status=0
    # No signal interrupts a write to a hung disk. So the command runs in the background, and only `read` times out.
    IFS= read -rd '' -t $DISK_SECONDS output < <(
        exec </dev/null 2>&1 3>&- 9>&- # A hung command must not keep the caller's stderr (3) or our lock (9) open.
        "$@" && echo written
    ) || status=$?
    # `read` returns more than 128 if it times out.
    if ((status > 128)); then
        write_error="its disk hasn't answered for $DISK_SECONDS s"
    elif [[ $output != *$'written\n' ]]; then
        output=${output%$'\n'}
        write_error=${output##*: } # The message ends with the cause, such as "Read-only file system".
        write_error=${write_error:-"$1 has failed"}
    fi
    [[ ! $write_error ]]
}

# Kills the Consul process that has our data open. It doesn't use the service manager, which can hang on the disk too.
kill_agent() {
    local proc_dir name file
    for proc_dir in /proc/[0-9]*; do
        read -r name 2>/dev/null <"$proc_dir/comm" || continue
        [[ ${installed[binary]##*/} == "$name"* ]] || continue # The kernel keeps 15 characters of the name.
        for file in "$proc_dir"/fd/*; do
            if [[ $file -ef ${installed[data_dir]}/serf/local.snapshot ]]; then
                kill -KILL "${proc_dir##*/}" || true
            fi
        done
    done
}

# Replaces the subcommand if the disk can't be written. A reboot still works, and remove at least stops the agent.
run_without_disk() {
    if [[ $subcommand == @(heartbeats|reboot) ]]; then
        "run_$subcommand"
        return
    elif [[ $subcommand == remove && ! ${option[dry-run]-} ]]; then
        use_installed_service_or_exit
        if [[ $has_service_manager ]]; then (try_to_write control_service stop) || true; fi
        if [[ ${installed[data_dir]-} && ! $root ]]; then kill_agent; fi
    elif [[ $subcommand == remove && ${option[dry-run]-} ]]; then
        run_remove
        return
    fi
    fail "it can't write to $STATE_DIR: $write_error" $EXIT_CANT_WRITE
}

# Finds the files in data_dir that a power cut has left empty. Each of them keeps the agent from starting.
# Sets empty_data_files. Fails if a server with Raft data has an empty node-id, and the record has no ID to restore.
compare_agent_data() {
    local name
    [[ $old_data_dir && ! $root && ! $is_occupied ]] || return 0
    for name in node-id serf/local.keyring serf/remote.keyring raft/peers.json auto-config.json acl-tokens.json; do
        [[ -f $old_data_dir/$name && ! -s $old_data_dir/$name ]] || continue
        empty_data_files+=("$name")
        add_drift "$old_data_dir/$name is empty" restart
    done
    # With a new ID, a server starts on its old data, but accepts no write.
    contains node-id "${empty_data_files[@]}" || return 0
    if has_raft_data "$old_data_dir" && [[ ! ${installed[node_id]-} ]]; then
        fail "$old_data_dir/node-id is empty. Write the ID into it that 'consul operator raft list-peers' shows for
this server. If there is none, move $old_data_dir away."
    fi
}

# Restores the node ID from the record, and deletes the other empty files, which Consul then creates again.
repair_agent_data() {
    local name
    for name in "${empty_data_files[@]}"; do
        if [[ $name == node-id && ${installed[node_id]-} ]]; then
            printf %s "${installed[node_id]}" | run_as "$previous_owner" "$old_data_dir" tee node-id >/dev/null
        else
            run_as "$previous_owner" "$old_data_dir" rm -f "$name"
        fi
    done
}
