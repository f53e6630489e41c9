# Decides which of the agent's directories ConsulGen may own, and gives the agent's files to a new user or group.
#
# A directory is "shared" if other programs use it too. Its owner and mode never change. An "owner" is the text UID:GID.
#
# Globals read: conf (install.conf), host_dir (the files to install), installed (the record of the last run),
#   is_occupied (another agent has the unit), root (the path prefix of an image), binary, config_dir, data_dir,
#   is_takeover, old_data_dir, service_manager, undo_notes
# Globals set: changes_owner, kind_of, previous_owner

readonly NOBODY=65534

# Sets the variable to the agent's owner. An account that is still to be created has the rights of nobody.
get_agent_owner() {
    local variable=$1 uid gid
    read_account_id passwd "${conf[user]}" uid
    read_account_id group "${conf[group]}" gid
    if [[ -f $root/etc/passwd && ${conf[user]} != root && $uid == 0 ]]; then uid=$NOBODY; fi
    if [[ -f $root/etc/passwd && ${conf[group]} != root && $gid == 0 ]]; then gid=$NOBODY; fi
    printf -v "$variable" %s "$uid:$gid"
}

# Sets previous_owner from the record, or else from the agent's data. It stays empty if no agent has run here.
read_previous_owner() {
    local name
    previous_owner=${installed[owner]-}
    for name in serf "${CONSUL_DATA[@]}"; do
        if [[ ! $previous_owner && $old_data_dir && -e $root$old_data_dir/$name ]]; then
            previous_owner=$(stat -c %u:%g "$root$old_data_dir/$name")
        fi
    done
}

# Sets changes_owner. Without a record, only the user counts, because the agent has worked with its files' group.
compare_owner() {
    local owner
    [[ $previous_owner && $EUID == 0 ]] || return 0
    get_agent_owner owner
    [[ $owner != "$previous_owner" ]] || return 0
    [[ ${installed[owner]-} || ${owner%:*} != "${previous_owner%:*}" ]] || return 0
    changes_owner=1
    add_problem "the agent's data and logs go to ${conf[user]}:${conf[group]}" restart
}

# Prints the directories that the agent, or its service manager, writes to.
list_written_directories() {
    local path
    while read -r _ _ _ path; do
        if [[ $path && $path != "$config_dir" ]]; then echo "$path"; fi
    done <<<"${conf[directory]-}"
}

# Prints those of them that aren't shared.
list_own_directories() {
    local path
    while IFS= read -r path; do
        if [[ ${kind_of[$path]-} == directory ]]; then echo "$path"; fi
    done < <(list_written_directories)
}

# Gives each shared directory the kind "foreign", and fails if the agent can't use one of its directories.
# A takeover skips the agent's own directories, because the running agent has them already.
check_directories() {
    local path evidence
    [[ ${conf[user]-} ]] || return 0
    read_previous_owner
    while IFS= read -r path; do # Parents come first.
        # Root writes the output of a unit, so an existing directory for that can stay as it is.
        if [[ ${conf[directory]}$'\n' != *" ${conf[user]} ${conf[group]} $path"$'\n'* ]]; then
            if [[ -d $root$path ]] && ! is_recorded_directory "$path"; then kind_of[$path]=foreign; fi
            continue
        fi
        [[ ! $is_takeover && ! $is_occupied ]] || continue
        find_other_use "$path" evidence
        if [[ $evidence ]]; then
            refuse_unusable_directory "$path" "$evidence"
            kind_of[$path]=foreign
        fi
        refuse_unreachable_directory "$path"
    done < <(list_written_directories)
}

is_recorded_directory() {
    local path=$1
    [[ $'\n'${installed[directory]-}$'\n' == *$'\n'"$path"$'\n'* ]]
}

# Succeeds if this user ID is that of root, of the agent, or of the agent before this change.
is_root_or_agent() {
    local uid=$1 owner
    get_agent_owner owner
    contains "$uid" "$EUID" "${owner%:*}" "${previous_owner%:*}"
}

# Sets the variable to what shows that others use the directory, such as "it belongs to mysql", or empties it.
find_other_use() {
    local path=$1 variable=$2
    local mode uid gid owner entry=''
    printf -v "$variable" ''
    [[ -d $root$path ]] || return 0
    if ! is_recorded_directory "$path"; then
        read -r mode uid gid < <(stat -Lc '%a %u %g' -- "$root$path")
        get_agent_owner owner
        if ! is_root_or_agent "$uid"; then
            printf -v "$variable" %s "it belongs to the user $(read_account_name passwd "$uid")"
            return
        elif [[ $EUID == 0 && $mode == *[2367]? && $gid != @(0|"${owner#*:}") ]]; then
            printf -v "$variable" %s "the group $(read_account_name group "$gid") can write to it"
            return
        elif [[ $mode == *[2367] ]]; then
            printf -v "$variable" %s 'all users can write to it'
            return
        fi
    fi
    find_foreign_entry "$path" entry
    if [[ $entry ]]; then printf -v "$variable" %s "it contains $entry"; fi
}

# Sets the variable to the first path below the directory that neither the agent nor ConsulGen has put there.
# In a directory that the record lists, all that root or the agent owns is the agent's, such as the files of a script.
find_foreign_entry() {
    local directory=$1 variable=$2
    local path known_files known_paths
    printf -v known_files '%s\n' "${conf[file]-}" "${conf[secret_file]-}" "${installed[file]-}" " $binary" \
        " $config_dir" " ${conf[backup_dir]-}"
    known_paths=$known_files${conf[directory]-}$'\n'
    for path in "$root$directory"/{,.}*; do
        path=${path#"$root"}
        if [[ ${path##*/} == @(.|..|lost+found|*.removed-??????) || $path == "$binary"-[0-9]* ]]; then
            continue
        elif [[ $known_files == *" $path"$'\n'* ]] || is_written_by_agent "$path"; then
            continue
        elif [[ $known_paths == *" $path"[/$'\n']* ]]; then # It is one of our directories, or leads to our files.
            find_foreign_entry "$path" "$variable"
        elif ! is_recorded_directory "$directory" || ! is_root_or_agent "$(stat -c %u -- "$root$path")"; then
            printf -v "$variable" %s "$path"
        fi
        if [[ ${!variable} ]]; then return 0; fi
    done
}

# Succeeds for the agent's data, and for its log, PID file and sockets.
is_written_by_agent() {
    local path=$1
    local file stem
    if [[ ${path%/*} == "$data_dir" ]] && contains "${path##*/}" "${CONSUL_DATA[@]}"; then return 0; fi
    while IFS= read -r file; do
        stem=$file
        if [[ ${file##*/} == *.* ]]; then stem=${file%.*}; fi
        # Consul rotates consul.log as consul-1700000000.log, and logrotate as consul.log.1.gz.
        if [[ $file && $path == "$stem"?(-+([0-9]))"${file#"$stem"}"?([.-][0-9]*) ]]; then return 0; fi
    done <<<"${conf[agent_file]-}"
    return 1
}

# Fails unless the agent can use the shared directory as it is.
refuse_unusable_directory() {
    local path=$1 evidence=$2
    local name problem='' advice="Name a subdirectory in the inventory, such as $path/consul."
    if [[ $path == /run/* && $service_manager == systemd ]]; then
        problem='systemd would give it to the agent, and delete it when the agent stops'
    elif ! agent_has_access -w "$path"; then
        problem="The user ${conf[user]} can't write to it"
        advice+=" If only Consul uses $path, run: chown ${conf[user]} ${path@Q}"
    elif [[ $path == "$data_dir" && ! -e $root$path/node-id && ! -e $root$path/serf ]]; then
        for name in "${CONSUL_DATA[@]}"; do
            if [[ -e $root$path/$name ]]; then problem="Consul would use $path/$name for its own data"; fi
        done
    fi
    [[ ! $problem ]] || fail "other programs may use $path, because $evidence. $problem. Nothing was changed.
$advice"
}

# Fails if a parent that isn't ours keeps the agent out. Only a new directory or a new owner needs that test.
refuse_unreachable_directory() {
    local path=$1
    local owner parent=${path%/*}
    get_agent_owner owner
    if [[ -d $root$path && $owner == "$previous_owner" ]] && is_recorded_directory "$path"; then return 0; fi
    while [[ $parent ]]; do
        # The run gives the agent's own directories the right owner.
        if [[ ${conf[directory]}$'\n' != *" $parent"$'\n'* || ${kind_of[$parent]-} == foreign ]]; then
            if [[ -d $root$parent ]] && ! agent_has_access -x "$parent"; then
                fail "the user ${conf[user]} can't enter $parent, and so can't reach $path. Nothing was changed.
Name another directory in the inventory, or let all users pass through: chmod o+x ${parent@Q}"
            fi
        fi
        parent=${parent%/*}
    done
}

# Usage: agent_has_access -w|-x DIRECTORY
# Runs `test` with the user and the groups that the agent gets from its service manager.
agent_has_access() {
    local operator=$1 directory=$2
    local owner groups names name gid
    get_agent_owner owner
    [[ $EUID == 0 && ${owner%:*} != 0 ]] || return 0
    groups=${owner#*:}
    names=$(sed -n 's/^SupplementaryGroups=//p' "$host_dir/rootfs${conf[unit_file]-/}" 2>/dev/null) || true
    if [[ ! $root ]]; then names+=" $(id -Gn "${conf[user]}" 2>/dev/null)" || true; fi
    for name in $names; do
        read_account_id group "$name" gid
        if [[ $gid != 0 ]]; then groups+=,$gid; fi
    done
    local as_agent=(setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --groups "$groups")
    # Without --norc, a bash that sshd has started reads root's .bashrc, which the agent's user can't open.
    (cd "$root$directory" && "${as_agent[@]}" "$BASH" --norc -c "test $operator .")
}

# Gives the agent's data and logs to its new owner. The agent must be stopped.
hand_over_files() {
    local owner path
    get_agent_owner owner
    while IFS= read -r path; do
        (change_owner_of_agent_files "$path" "$previous_owner" "$owner") ||
            fail "cannot give the agent's files in $path to ${conf[user]}"
    done < <(list_written_directories)
}

# Undoes hand_over_files, also for the files that the agent has written since.
give_back_files() {
    local path from=${undo_notes[new_owner]} to=${undo_notes[owner]}
    # These locals hide the globals, because the change can have had another install.conf.
    local data_dir=${undo_notes[new_data_dir]}
    local -A conf=([agent_file]=${undo_notes[agent_file]-})
    while IFS= read -r path; do
        [[ -d $root$path ]] || continue
        (change_owner_of_agent_files "$path" "$from" "$to") || warn "cannot give back the agent's files in $path"
    done <<<"${undo_notes[written_directory]}"
    # The undo archive lacks new directories, and those whose parent another user could replace.
    while IFS= read -r path; do
        [[ $path && -d $root$path ]] || continue
        (enter_without_links "$path" && chown --from="$from" "$to" .) || warn "cannot give back $path"
    done <<<"${undo_notes[own_directory]-}"
}

# Changes into the directory, so call it in a subshell. It follows no link, and skips the files of other users.
change_owner_of_agent_files() {
    local directory=$1 from=$2 to=$3
    local name names=()
    enter_without_links "$directory" || return
    for name in *; do
        if is_written_by_agent "$directory/$name"; then names+=("$name"); fi
    done
    if ((${#names[@]} > 0)); then chown -R -h --from="${from%:*}" "$to" -- "${names[@]}"; fi
}
