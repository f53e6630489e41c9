# Recognizes a "copy": a host without a record that another tool has given this bundle's rootfs, as the bundle's README
# says. Such a host needs only its record. It is no takeover, and its files aren't the user's originals.
#
# Globals read: conf (install.conf), host_dir (the files to install), installed (the record of the last run),
#   new_headers (files whose content needs no action), process (PID:START_TIME of the running service),
#   root (the path prefix of an image), changed_files, config_dir, role, subcommand
# Globals set: is_copy

readonly TICKS_PER_SECOND=100 # the unit of times in /proc, on all architectures that Consul supports

# Sets is_copy. An agent that is older than its files can run with any settings, so it is taken over.
detect_copy() {
    [[ ! ${installed[node]-} && ! ${conf[pool]-} ]] && ! is_service_moving && has_public_files || return 0
    if [[ ! $process ]] || has_started_after_files; then
        is_copy=1
    elif [[ $role == load_balancer ]]; then # nginx can have run for other sites before.
        is_copy=1
        raise_required_action reload
    fi
}

# Succeeds if the host has the content of each file in install.conf. An app's file can have a token, and is skipped.
has_public_files() {
    local path old new
    while read -r _ _ _ _ path; do
        [[ $path && ${conf[app_file]-}$'\n' != *" $path"$'\n'* ]] || continue
        [[ -f $root$path ]] || return 1
        read_text "$root$path" old
        read_text "$host_dir/rootfs$path" new
        [[ $old == "$new" ]] || return 1
    done <<<"${conf[file]-}"
}

# Compares the start of the process with the last change of the files that it reads. A copy can keep the time of the
# last modification, but not that of the last change.
has_started_after_files() {
    local effect path paths=() uptime now last_change
    while read -r _ _ _ effect path; do
        if [[ $effect == @(reload|restart) ]]; then paths+=("$path"); fi
    done <<<"${conf[file]-}"$'\n'"${conf[secret_file]-}"
    if [[ ${conf[secret]-} ]]; then paths+=("$config_dir/secrets.json"); fi
    last_change=$(stat -Lc %Z -- "${paths[@]}" 2>/dev/null | sort -n | tail -n 1) || return 1
    read -r uptime _ </proc/uptime
    printf -v now '%(%s)T' -1
    # Three of these times are rounded to seconds.
    ((last_change <= now - ${uptime%.*} + ${process#*:} / TICKS_PER_SECOND + 2))
}

# Tells the engine that the host has all files and secrets of the bundle. Their owners and modes may still differ.
report_complete_copy() {
    local path
    [[ $is_copy ]] || return 0
    for path in "${changed_files[@]}"; do
        [[ ${new_headers[$path]-} ]] || return 0
    done
    report copy yes
}

# A new export that is copied over the first one leaves the management token in host_dir. This deletes it.
delete_leftover_management_token() {
    local path
    [[ ${conf[is_export]-} && $subcommand == apply && $config_dir ]] || return 0
    for path in management.token "rootfs$config_dir/initial-management.json"; do
        if [[ -e $host_dir/$path ]] && ! has_input_file "$path"; then
            rm -f "$host_dir/$path" || fail "$host_dir/$path has the management token. Delete it. Nothing was changed."
        fi
    done
}
