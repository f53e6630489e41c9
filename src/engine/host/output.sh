# Prints the results of check and apply.
# `report KEY VALUE [TEXT]` prints the key and the value for the engine (--porcelain), or else the text for people.
#
# Globals read: attributes_of (the wanted MODE UID GID), conf (install.conf), installed (the record of the last run),
#   new_headers (files in which only a comment changes), option (the command line), root (the path prefix of an image),
#   changed_files, config_dir, drift, kind_of, old_data_dir, problems, removed_files, required_action, role, service,
#   source_of, unit

# Reports the node ID, and whether the agent has data. had_data means that a server's recorded Raft data is gone.
report_agent_data() {
    local node_id
    if has_raft_data "$old_data_dir" || [[ $role != server && -e $root$old_data_dir/serf ]]; then
        report has_data yes
    elif [[ ${installed[had_data]-} ]]; then
        report had_data yes
    fi
    read_text "$root$old_data_dir/node-id" node_id
    if [[ $node_id =~ ^[0-9a-fA-F-]{36} ]]; then report node_id "${BASH_REMATCH[0]}"; fi
}

report_differences() {
    local is_preview=$1 path problem
    for path in "${changed_files[@]}"; do
        report change "$path" "${is_preview:+would }change $path"
        if [[ ${option[diff]-} ]]; then report_file_diff "$path"; fi
    done
    report_app_actions
    for path in "${removed_files[@]}"; do
        report remove "$path" "${is_preview:+would }remove $path"
    done
    for problem in "${problems[@]}"; do
        report problem "$problem" "$problem"
    done
    for problem in "${drift[@]}"; do
        report drift "$problem"
    done
    if [[ $config_dir && -e $root$config_dir/initial-management.json ]]; then
        report initial_token yes
    fi
    report_firewall_change
}

# The script never reloads or restarts an app, such as Vault. It only says which apps need that.
report_app_actions() {
    local name action path
    while read -r name action path; do
        [[ $action != none ]] || continue
        if contains "$path" "${changed_files[@]}" && [[ ! ${new_headers[$path]-} ]]; then
            report app "$action $name" "$name needs a $action for $path"
        elif contains "${path%/*}/ca.pem" "${changed_files[@]}"; then
            report app "$action $name" "$name needs a $action for the CA in $path"
        fi
    done <<<"${conf[app_file]-}"
}

# Tells the engine that an installed firewall gets new rules, and whether that is the only change.
report_firewall_change() {
    local rules=${conf[firewall_rules]-}
    [[ ${installed[firewall]-} == "${conf[firewall]-}" && ${installed[unit]-} == "$unit" ]] || return 0
    if contains "$rules" "${changed_files[@]}" && [[ ! ${new_headers[$rules]-} ]]; then
        report firewall rules
        if [[ ${#changed_files[@]} == 1 && ! ${removed_files[*]}${problems[*]} && $required_action == none ]]; then
            report firewall only
        fi
    fi
}

# Prints the last line, such as "2 files changed, consul reloaded". Each of the arguments can be empty.
report_actions() {
    local action=$1 pending_action=$2 is_preview=$3
    local count=$((${#changed_files[@]} + ${#removed_files[@]})) noun=files would_be=${is_preview:+would be } summary
    if ((count == 1)); then noun='file'; fi
    summary="$count $noun ${would_be}changed"
    report action "${action:-files}"
    if [[ $action ]]; then summary+=", $service $would_be${action}ed"; fi
    if [[ $pending_action ]]; then
        report pending "$pending_action"
        summary+=", $service needs a $pending_action"
    fi
    report_summary "$summary"
}

# Never shows the content of a file with secrets, or of a file that ConsulGen didn't write.
report_file_diff() {
    local path=$1
    local text
    [[ ${kind_of[$path]} == file ]] || return 0
    if [[ -e $root$path ]] && ! is_installed_file "$path"; then
        report diff "$path replaces a file that ConsulGen didn't write" \
            "  It replaces a file that ConsulGen didn't write."
        return
    fi
    text=$(diff -uN --label "$path" --label "$path" "$root$path" "${source_of[$path]}") || true
    # If the record lacks the file's checksum, someone may have edited the file.
    if [[ -f $root$path && ${installed[checksum]-} != *"$(read_checksum "$root$path")"* ]]; then
        text=$(hide_edited_values <<<"$text")
    fi
    report_each diff "$(hide_secrets "$text")"
}

# Filters the diff of a file that someone has edited, and may have put a secret into. A removed line is shown only if it
# is known to be harmless: a setting such as a port, a boolean, or brackets. Of other settings, only the name is shown.
hide_edited_values() {
    # Examples: `setting` matches `-  token = `, `harmless` matches `-  port = 8500`, and `structure` matches `-  },`,
    # `-  acl {` and `-  enabled = true`.
    local line setting='^-[[:space:]]*"?[A-Za-z_]{1,40}"? *[=:] *'
    local keys='[a-z_]*(addr|address|port|_dir|_file|_policy)|datacenter|node_name|log_level|interval|timeout'
    local harmless="^-[[:space:]]*\"?($keys)\"? *[=:] *\"?[[:alnum:]./:_-]*\"?,?\$"
    local structure="^-[][:space:]{},[]*\$|^-[[:space:]]*[a-z_]+ [{]\$|$setting(true|false|[[{]),?\$"
    IFS= read -r line && echo "$line" # The first line starts with "-" too, but only names the file.
    while IFS= read -r line; do
        # The path of a URL can be a secret, as that of a webhook is.
        if [[ $line != -* || ($line =~ $harmless && $line != *://?*/*) || $line =~ $structure ]]; then
            printf '%s\n' "$line"
        elif [[ $line =~ ($setting)[^=] ]]; then
            printf '%s\n' "${BASH_REMATCH[1]}(hidden)"
        else
            echo '-(hidden)'
        fi
    done
}

# Prints how the found "MODE UID GID" differ from the wanted ones, such as "owner root -> consul, mode 644 -> 640".
describe_attributes() {
    local path=$1 found=$2
    local mode owner group new_mode new_owner new_group text=''
    read -r mode owner group <<<"$found"
    read -r new_mode new_owner new_group <<<"${attributes_of[$path]}"
    if [[ $owner != "$new_owner" ]]; then
        text+=", owner $(read_account_name passwd "$owner") -> $(read_account_name passwd "$new_owner")"
    fi
    if [[ $group != "$new_group" ]]; then
        text+=", group $(read_account_name group "$group") -> $(read_account_name group "$new_group")"
    fi
    if [[ $mode != "$new_mode" ]]; then text+=", mode $mode -> $new_mode"; fi
    echo "${text#, }"
}

# Prints the name for an ID in the database passwd or group, or the ID if it has no name.
read_account_name() {
    local database=$1 id=$2
    local entry
    entry=$(getent "$database" "$id") || entry=$id
    echo "${entry%%:*}"
}
