# --- Disks that lose their power, refuse writes, or hang ---

readonly DISK_SECONDS=20 # for one small write
readonly CANT_WRITE=5    # the exit code

# Writes the files and directories that exist to the disk, with the directories that have their names. Syncing the whole
# file system could take minutes on a busy database.
sync_paths() { # PATH...
    local path
    local -A existing=()
    [[ ! $root ]] || return 0 # Whoever builds an image unmounts it.
    for path; do
        if [[ -e $path ]]; then existing[$path]=1; fi
        if [[ -d ${path%/*} ]]; then existing[${path%/*}]=1; fi
    done
    if ((${#existing[@]})); then sync -- "${!existing[@]}"; fi
}

# Consul syncs none of these. Nor does it sync its deletion of peers.json, which could start a second recovery.
sync_agent_data() { # DATA_DIR
    if [[ $1 ]]; then sync_paths "$1"/{node-id,acl-tokens.json,auto-config.json,serf/*.keyring,raft/peers.json}; fi
}

# Runs the command, and sets write_error if it fails. Nothing can interrupt a write to a hung disk, so nobody waits.
try_to_write() { # COMMAND...
    local output status=0
    IFS= read -rd '' -t $DISK_SECONDS output < <(exec </dev/null 2>&1 3>&- 9>&-; "$@" && echo written) || status=$?
    if ((status > 128)); then
        write_error="its disk hasn't answered for $DISK_SECONDS s"
    elif [[ $output != *$'written\n' ]]; then
        write_error=${output##*: } write_error=${write_error%$'\n'}
    fi
    [[ ! $write_error ]]
}

create_work_dir() {
    if [[ -e $work_dir ]]; then rm -rf "$work_dir" || return; fi
    mkdir "$work_dir"
}

kill_agent() { # without its service manager, which can hang on the disk too
    local process name file
    for process in /proc/[0-9]*; do
        read -r name 2>/dev/null <"$process/comm" || continue
        [[ ${installed[binary]##*/} == "$name"* ]] || continue # The kernel keeps 15 characters of the name.
        for file in "$process"/fd/*; do
            if [[ $file -ef ${installed[data_dir]}/serf/local.snapshot ]]; then kill -KILL "${process##*/}" || true; fi
        done
    done
}

# The files of such a host can't change. But it can reboot, and its agent can stop.
run_without_disk() {
    if [[ $subcommand == reboot ]]; then
        run_reboot
        return
    elif [[ $subcommand == remove && ! ${option[dry-run]-} ]]; then
        use_record
        if [[ $has_service_manager && $service_manager != nginx ]]; then (try_to_write control stop) || true; fi
        if [[ ${installed[data_dir]-} && ! $root ]]; then kill_agent; fi
    elif [[ $subcommand == remove && ${option[dry-run]-} ]]; then
        run_remove
        return
    fi
    fail "it can't write to $STATE_DIR: $write_error" $CANT_WRITE
}

# Finds the files of Consul's own that a power cut has left empty. The agent doesn't start with any of them.
compare_agent_data() {
    local name
    [[ $old_data_dir && ! $root && ! $is_occupied ]] || return 0
    for name in node-id serf/local.keyring serf/remote.keyring raft/peers.json auto-config.json acl-tokens.json; do
        [[ -f $old_data_dir/$name && ! -s $old_data_dir/$name ]] || continue
        empty_data+=("$name")
        add_drift "$old_data_dir/$name is empty" restart
    done
    # With a new ID, a server starts on its old data, but accepts no write.
    if contains node-id "${empty_data[@]}" && has_raft_data "$old_data_dir" && [[ ! ${installed[node_id]-} ]]; then
        fail "$old_data_dir/node-id is empty. Write the ID into it that 'consul operator raft list-peers' shows for
this server. If there is none, move $old_data_dir away."
    fi
}

repair_agent_data() { # Consul creates the deleted files again.
    local name
    for name in "${empty_data[@]}"; do
        if [[ $name == node-id && ${installed[node_id]-} ]]; then
            printf %s "${installed[node_id]}" | as_agent_user "$old_data_dir" tee node-id >/dev/null
        else
            as_agent_user "$old_data_dir" rm -f "$name"
        fi
    done
}
