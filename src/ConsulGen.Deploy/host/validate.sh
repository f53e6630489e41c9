# Tests the new files before any of them is installed. Each function ends the script if it finds a problem.
#
# Globals read: conf (install.conf), installed (the record of the last run), option (the command line),
#   process (PID:START_TIME of the running service), binary, changed_files, config_dir, has_service_manager, kind_of,
#   needs_binary, removed_files, required_action, source_of, version, wanted_paths, work_dir

# If nft rejected the installed rules, Consul's ports would be open to everyone.
validate_firewall() {
    local output rules=${conf[firewall_rules]-}
    if [[ $has_service_manager && ${conf[firewall]-} == nftables ]] && contains "$rules" "${changed_files[@]}"; then
        output=$(nft -c -f "${source_of[$rules]}" 2>&1) || fail "nft rejects $rules; nothing was changed: $output"
    fi
}

# Refuses a first installation that replaces the agent's CA with an unrelated one, which would cut the agent off.
validate_ca() {
    local path=${conf[ca_file]-}
    # installed[node] is empty if the host has no record, as before its first installation.
    if [[ -s $path && ! ${installed[node]-} && ! ${option[force]-} ]] && contains "$path" "${changed_files[@]}"; then
        # The new file must contain one of the old certificates. The first base64 line identifies a certificate, because
        # it contains the serial number.
        grep -A 1 -h BEGIN "$path" | grep -v -e - | grep -qFf - "${source_of[$path]}" ||
            fail "$path has a different CA, which ConsulGen didn't install. To replace it, use --force."
    fi
}

# Runs `consul validate` on a copy of the configuration directory as it will be, including the user's own files.
validate_configuration() {
    local path output program=$binary copy=$work_dir/config
    [[ $config_dir ]] || return 0
    # If this run is about to link another binary, validate with that one.
    if [[ ${kind_of[$binary]-} == link ]]; then program=$binary-$version; fi
    # Skip the test if the right binary isn't here yet, or if the running agent needs no reload or restart.
    if [[ $needs_binary || ! -x $program || ($process && $required_action == none) ]]; then
        return 0
    fi
    mkdir "$copy"
    for path in "$config_dir"/*.{hcl,json}; do
        if [[ -f $path ]] && ! contains "$path" "${removed_files[@]}"; then
            cp -L "$path" "$copy"
        fi
    done
    for path in "${wanted_paths[@]}"; do
        if [[ ${path%/*} == "$config_dir" && -f ${source_of[$path]} ]]; then
            cp "${source_of[$path]}" "$copy/${path##*/}"
        fi
    done
    ulimit -Sn "$(ulimit -Hn)" # Consul checks its `limits` against the limit of open files, which its unit raises.
    output=$(timeout 60 "$program" validate "$copy" 2>&1) ||
        fail "Consul rejects the new configuration; nothing was changed: ${output//"$copy"/"$config_dir"}"
}
