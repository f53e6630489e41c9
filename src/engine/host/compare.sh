# Finds out how the host differs from install.conf, and whether its service needs a reload or a restart.
# Nothing here changes the host. A file that is newer than the record (-nt) was edited after the last run.
#
# add_problem and add_drift note a difference, with the action that it requires. Drift is a difference that no change of
# the inventory explains. "Attributes" are the text "MODE UID GID".
#
# installed[node] is empty if the host has no record, as before its first installation.
#
# Globals read: attributes_of (the wanted MODE UID GID), conf (install.conf),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), config_dir, data_dir,
#   effect_of, export_conf, has_service_manager, is_copy, kind_of, old_service_manager, role, secrets, secrets_conf,
#   service, source_of, subcommand, undo_archive, wanted_paths
# Globals set: installed (the record of the last run), is_occupied (another agent has the unit),
#   new_headers (files in which only a comment changes), option (the command line), stale_units (the units to restart),
#   changed_directories, changed_files, drift, has_saved_tokens, is_takeover, old_data_dir, old_record_file,
#   removed_files

# Finds the service that runs here today, its process and its data. Sets is_occupied, is_takeover and is_copy. If the
# record belongs to another host, this fails, or for the engine's check empties `installed`.
read_and_report_current_service() {
    report architecture "$HOSTTYPE"
    if is_other_host_installed; then
        # The engine may be about to remove that other host, so its check goes on as if the machine were empty.
        if [[ $subcommand != check || ! ${option[porcelain]-} ]]; then fail_for_other_host; fi
        report occupant "${installed[datacenter]}/${installed[node]} ${installed[identity]-}"
        old_record_file=/nonexistent
        installed=()
        is_occupied=1
    fi
    read_old_service_from_record
    if [[ $is_occupied ]]; then
        old_data_dir='' # The data belongs to the other host.
        return
    fi
    read_copied_files
    if [[ ${installed[node]-} ]]; then
        report installed "${installed[datacenter]}/${installed[node]}"
        if [[ -e ${old_record_file%.state}.standalone ]]; then report standalone yes; fi
    elif [[ $data_dir && -e $root$data_dir/serf ]] && ! is_data_of_failed_installation; then
        # There is no record, but an agent has left its gossip data here.
        is_takeover=1
        if [[ $subcommand == check ]]; then report_known_members; fi
    fi
    if [[ $has_service_manager && $is_takeover ]]; then
        read_old_service
    elif [[ $has_service_manager ]]; then
        with_old_service read_process
        if [[ $old_service_manager == commands ]]; then check_pid_command; fi
    fi
    detect_copy
    if [[ $is_copy ]]; then is_takeover=''; fi
    if [[ $is_takeover ]]; then report takeover yes; fi
    if [[ $old_data_dir ]]; then report_agent_data; fi
}

# Collects what the host must have, and notes all differences in the globals.
compare_host() {
    add_wanted_files
    add_generated_files
    fill_in_app_tokens
    compare_binary
    keep_binary_reachable
    compare_files
    report_complete_copy
    if [[ $is_takeover ]]; then mark_old_files_for_removal; fi
    mark_management_token_for_removal
    compare_owner
    compare_service
    compare_keyring
    compare_saved_tokens
    compare_units
    if restarts_dnsmasq; then compare_dnsmasq_bridges; fi
    compare_proxies
    compare_sites
    compare_selinux
    compare_record
    compare_agent_data
}

# The record doesn't list the file with the management token if a copy of an export's rootfs has brought it.
mark_management_token_for_removal() {
    local path=$config_dir/initial-management.json
    [[ ${conf[initial_token_key]-} && ! $is_occupied && -f $root$path && ! ${kind_of[$path]-} ]] || return 0
    contains "$path" "${removed_files[@]}" || removed_files+=("$path")
}

# An outdated record is a difference too, so that apply writes a new one.
compare_record() {
    local cluster_id=${secrets_conf[cluster_id]-}
    if [[ ${installed[node]-} && $cluster_id && ${installed[cluster_id]-} != "$cluster_id" ]]; then
        add_problem "the cluster's ID isn't recorded"
    elif [[ ${changed_files[*]} ]]; then
        return 0 # The change writes a new record anyway.
    elif [[ ! ${installed[node]-} || $is_copy ]]; then
        add_problem "the files aren't recorded"
    elif [[ ${conf[is_export]-} && ${installed[lineage]-} != "${secrets_conf[lineage]-}" ]]; then
        add_problem "the age of the secrets isn't recorded"
    elif [[ ${conf[is_export]-} && ! ${removed_files[*]} && ${installed[checks]-} != "${export_conf[checks]-}" ]]; then
        add_problem "the health checks aren't recorded"
    fi
}

# Fills changed_files and removed_files, and notes the action that each of them requires.
compare_files() {
    local path effect line
    local -A found_attributes=()
    while IFS= read -r line; do
        [[ $line ]] || continue
        # A line looks like "640 0 998 /etc/consul.d/consul.hcl".
        path=/${line#*/}
        found_attributes[$path]=${line%% /*}
        if [[ $EUID != 0 ]]; then # Only root can change owners, so for other users only the mode counts.
            found_attributes[$path]="${line%% *} ${attributes_of[$path]#* }"
        fi
    done < <(cd "$root/" && stat -c '%a %u %g /%n' -- "${wanted_paths[@]#/}" 2>/dev/null)
    for path in "${wanted_paths[@]}"; do
        case ${kind_of[$path]} in
            link) [[ $(readlink "$root$path") == "${source_of[$path]}" ]] || changed_files+=("$path") ;;
            directory | parent) compare_directory "$path" "${found_attributes[$path]-}" ;;
            *) compare_file "$path" "${found_attributes[$path]-}" ;;
        esac
    done
    for path in "${changed_files[@]}"; do
        if [[ ! ${new_headers[$path]-} ]]; then
            note_effect_of_change "${effect_of[$path]}" "$path"
        fi
    done
    while read -r effect path; do
        # The last run has installed this file. Without an entry in kind_of, the host no longer needs it.
        [[ $path && ! ${kind_of[$path]-} && -f $root$path ]] || continue
        if is_file_of_foreign_service "$path"; then
            add_problem "$path now belongs to another tool" # A new record keeps `remove` from deleting it.
        else
            removed_files+=("$path")
            note_effect_of_change "$effect" "$path"
        fi
    done <<<"${installed[file]-}"
}

# `found` has the directory's attributes, and is empty if the directory is missing.
compare_directory() {
    local path=$1 found=$2 entry=''
    if [[ $found == "${attributes_of[$path]}" ]] || ! directory_differs "$path"; then return 0; fi
    # Another program can have moved into a directory that was created for one of our files. It is that program's now.
    if [[ ${kind_of[$path]} == parent ]]; then find_foreign_entry "$path" entry; fi
    if [[ $entry ]]; then
        kind_of[$path]=foreign
        return
    fi
    if [[ -d $root$path && ${kind_of[$path]} == directory ]] && ! (enter_directory_safely "$path"); then
        fail_for_unsafe_directory "$path"
    fi
    # A rollback restores the attributes as root. So it skips a directory whose parent another user could replace.
    if [[ $found && ! -L $root$path && -O $root${path%/*}/.. ]]; then
        changed_directories+=("$path")
    fi
    if [[ $is_takeover && $found ]]; then
        add_problem "the directory $path changes, which can lock other users out: $(describe_attributes "$@")"
    elif [[ ${installed[node]-} ]]; then
        add_problem "the directory $path needs another owner or mode"
    fi
}

# `found` has the file's attributes, and is empty if the file is missing.
compare_file() {
    local path=$1 found=$2
    local old new
    read_text "$root$path" old
    read_text "${source_of[$path]}" new
    if [[ -L $root$path || $old != "$new" || $found != "${attributes_of[$path]}" ]]; then
        changed_files+=("$path")
        note_manual_edit "$path"
        # A new header needs no reload or restart, if the attributes are right and nobody has edited the file.
        if [[ ! -L $root$path && $found == "${attributes_of[$path]}" ]] &&
            [[ $is_copy || ! $root$path -nt $old_record_file ]] && differs_only_in_header "$old" "$new"; then
            new_headers[$path]=1
        fi
        # If the content is right, only the attributes differ.
        if [[ ! -L $root$path && $found && $old == "$new" ]]; then
            add_problem "$path: $(describe_attributes "$@")"
            if [[ $is_copy ]]; then new_headers[$path]=1; fi
        fi
    elif [[ $process && ! $is_copy && $path -nt $old_record_file && ${effect_of[$path]} == @(reload|restart) ]]; then
        # The file is right again, but it was written after the last run.
        add_drift "$service may have read an edited $path"
        note_effect_of_change "${effect_of[$path]}" "$path"
    fi
}

# Succeeds if two texts of a generated file differ only in the comments at the top.
differs_only_in_header() {
    local text without_header=()
    local first_line=$'(#!|<[?]xml)[^\n]*\n' # A shebang or an XML declaration comes before the comments, and counts.
    local comment_line=$'(#|# [^\n]*|<!-- [^\n]* -->)\n'
    for text in "$1" "$2"; do
        [[ $text == *'Generated by consulgen'* && $text =~ ^($first_line)?($comment_line)* ]] || return 1
        without_header+=("${BASH_REMATCH[1]}${text:${#BASH_REMATCH[0]}}")
    done
    [[ ${without_header[0]} == "${without_header[1]}" ]]
}

# Notes drift if someone has edited or deleted an installed file.
note_manual_edit() {
    local path=$1
    [[ ${installed[node]-} && ! $is_copy ]] && is_installed_file "$path" || return 0
    # The subcommand firewall writes its rules without a new record, so they can be newer without an edit.
    [[ $path != "${conf[firewall_rules]-}" ]] || return 0
    if [[ ! -e $root$path ]]; then
        drift+=("$path was deleted")
    elif [[ $root$path -nt $old_record_file ]]; then
        drift+=("$path was edited")
    fi
}

# Notes what a changed file requires. The effect is none, reload, restart, or the name of another unit to restart.
note_effect_of_change() {
    local effect=$1 path=$2
    local name old
    [[ $effect != none ]] || return 0
    if [[ $effect != @(reload|restart) ]]; then
        stale_units[$effect]=1
        return
    fi
    # If someone has edited the file and restarted the agent, it may run with settings that no reload undoes.
    if [[ $root$path -nt $old_record_file && $process != "${installed[process]-}" && $role != load_balancer ]]; then
        if [[ ! $is_copy ]]; then raise_required_action restart; fi
    fi
    # Not every change of the unit needs a restart: compare_service looks at unit_hash.
    if [[ $path != "${conf[unit_file]-}" ]]; then raise_required_action "$effect"; fi
    if [[ $path == "$config_dir/secrets.json" ]]; then
        read_text "$root$path" old
        # A secret in restart_secret requires a restart if the installed file lacks its new value.
        for name in ${conf[restart_secret]-}; do
            if [[ $old != *"\"${secrets[$name]}\""* ]]; then raise_required_action restart; fi
        done
    fi
}

# Finds the reasons for a reload or restart that don't follow from a single file.
compare_service() {
    local name
    if [[ -e $undo_archive ]]; then add_drift 'the last run was interrupted' restart; fi
    [[ $process ]] || return 0
    if [[ ${option[repair]-} ]]; then raise_required_action "${option[repair]}"; fi
    # An interrupted upgrade leaves pending=PROCESS ACTION in the record. It applies while that process runs.
    if [[ ${installed[pending]-} == "$process "* ]]; then
        raise_required_action "${installed[pending]#* }"
    fi
    if is_service_moving; then raise_required_action restart; fi
    for name in start stop pid log; do
        if [[ ! $is_copy && ${installed[${name}_command]-} != "${conf[${name}_command]-}" ]]; then
            add_problem "its $name command changes"
        fi
    done
    if [[ $is_copy && $role != load_balancer && $process != "${installed[process]-}" ]]; then
        compare_copied_agent
    else
        # These hashes cover the settings that Consul and systemd read only at the start.
        for name in restart_hash unit_hash; do
            if [[ ${installed[$name]-} != "${conf[$name]-}" ]]; then raise_required_action restart; fi
        done
    fi
    if [[ $role != load_balancer ]]; then
        compare_running_binary
    elif ! is_listening; then
        add_problem "$service doesn't listen on all of its ports" reload
    fi
}

# Consul ignores the configured gossip key once it has a keyring file. This decides whether apply deletes that file,
# and stores the decision in option[keyring]: keep or reset.
compare_keyring() {
    local stored key=${conf[gossip_key]-}
    if [[ ${conf[gossip_secret]-} ]]; then key=${secrets[${conf[gossip_secret]}]}; fi
    read_text "$root${old_data_dir:-/nonexistent}/serf/local.keyring" stored
    if [[ ${option[keyring]-} == switch ]]; then
        stored=${stored%%,*} # The agent encrypts with its first key.
        option[keyring]=reset
    fi
    # Keep the keyring if there is none to delete, if --keyring says so, or if it already has the configured key.
    if [[ ! $stored || ${option[keyring]-} == keep || ($key && $stored == *"\"$key\""*) ]]; then
        option[keyring]=keep
    elif [[ ! $key && ${installed[has_gossip_key]-} ]]; then # The change turns gossip encryption off.
        option[keyring]=reset
    elif [[ ! $key ]]; then
        option[keyring]=keep
    elif [[ ${option[keyring]-} == reset ]]; then
        add_problem 'the keyring lacks the gossip key' restart
    elif [[ $subcommand == check ]]; then
        add_problem 'the keyring lacks the gossip key'
    else
        fail "the keyring lacks the gossip key. This export may be old: fetch the latest secrets, and export again.
If the key is new, run 'consulgen apply' first. Only if this agent was away during a rotation, add --keyring reset."
    fi
}

# Consul prefers a token that `consul acl set-agent-token` has saved to the one in its configuration.
compare_saved_tokens() {
    local saved name
    read_text "$root${old_data_dir:-/nonexistent}/acl-tokens.json" saved
    for name in ${conf[configured_token]-}; do
        # This matches a token that isn't empty, such as "agent":"3f2a...".
        [[ $saved =~ \"$name\":\ *\"[^\"] ]] || continue
        has_saved_tokens=1
        add_drift "a saved $name token overrides the configured one" reload
    done
}
