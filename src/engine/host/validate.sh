# Tests the new files before any of them is installed. Each function ends the script if it finds a problem.
#
# Globals read: conf (install.conf), installed (the record of the last run), option (the command line),
#   process (PID:START_TIME of the running service), binary, changed_files, config_dir, has_service_manager, kind_of,
#   needs_binary, removed_files, required_action, source_of, version, wanted_paths, work_dir

validate_firewall() {
    local output rules=${conf[firewall_rules]-}
    [[ $has_service_manager ]] && contains "$rules" "${changed_files[@]}" || return 0
    if [[ ${conf[firewall]} == firewalld && ! -e $rules ]]; then
        require_firewalld_policy
    elif [[ ${conf[firewall]} == nftables ]]; then
        # If nft rejected the installed rules, Consul's ports would be open to everyone.
        output=$(nft -c -f "${source_of[$rules]}" 2>&1) || fail "nft rejects $rules; nothing was changed: $output"
    fi
}

# Only a reload adds a policy to firewalld, and it deletes the rules that others have added at run time. Our script
# avoids that with a policy that firewalld has by default. This fails if the host has neither policy.
require_firewalld_policy() {
    local active name=${conf[firewall_name]}
    active=$(firewall-cmd --get-active-policies 2>/dev/null) || return 0 # The unit reports that firewalld is stopped.
    grep -qFx -e "$name" -e allow-host-ipv6 <<<"$active" ||
        fail "firewalld needs a reload for the policy $name. That deletes the rules that others have added at run time,
such as those of containers. Nothing was changed. When the host can lose these rules, run:
  firewall-cmd --permanent --new-policy $name
  firewall-cmd --permanent --policy $name --add-ingress-zone ANY
  firewall-cmd --permanent --policy $name --add-egress-zone HOST
  firewall-cmd --reload"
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
