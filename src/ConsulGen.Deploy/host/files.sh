# --- What the host must have: directories, files, secrets, and the link to the binary ---

# KIND is directory, parent (a directory that an earlier run created for a file), file, secret_file, generated or link.
# EFFECT is what a change requires: none, reload, restart, or the name of an extra unit.
add_path() { # KIND SOURCE MODE OWNER GROUP EFFECT PATH
    local uid gid
    find_id passwd "$4" uid
    find_id group "$5" gid
    paths+=("$7")
    kinds[$7]=$1 sources[$7]=$2 attributes[$7]="${3#0} $uid $gid" effects[$7]=$6
}

list_files() {
    local kind mode owner group effect path
    while read -r mode owner group path; do
        if [[ $path ]]; then add_path directory '' "$mode" "$owner" "$group" none "$path"; fi
    done <<<"${conf[directory]-}"
    while IFS= read -r path; do
        if [[ $path && ! ${kinds[$path]-} && -d $root$path && ! -L $root$path ]]; then
            add_path parent '' 755 root root none "$path"
        fi
    done <<<"${installed[parent]-}"
    for kind in file secret_file; do
        while read -r mode owner group effect path; do
            [[ $path ]] || continue
            if [[ $kind == file ]] || has_input "rootfs$path"; then
                add_path "$kind" "$host_dir/rootfs$path" "$mode" "$owner" "$group" "$effect" "$path"
            else
                kinds[$path]=foreign # another program keeps it
            fi
        done <<<"${conf[$kind]-}"
    done
}

advise_export() {
    if [[ -e $host_dir/secrets.conf ]]; then
        echo "ConsulGen doesn't manage them, so put them on this host."
    else
        echo "A bundle has no secrets: install the directory that 'consulgen export INVENTORY $node -o DIR' writes."
    fi
}

read_secrets() {
    local name path value missing=''
    while read -r _ _ _ _ path; do
        if [[ $path && ${kinds[$path]} == foreign && ! -e $root$path ]]; then missing+=" $path"; fi
    done <<<"${conf[secret_file]-}"
    while read -r name path; do
        [[ $name ]] || continue
        value=''
        if [[ $path ]]; then
            if has_input "rootfs$path"; then read_text "$host_dir/rootfs$path" value; fi
            if [[ ! $value ]]; then read_text "$root$path" value; fi
        elif has_input "secrets/$name"; then
            read_text "$host_dir/secrets/$name" value
        fi
        value=${value%$'\n'}
        if [[ ! $value || $value == *[[:cntrl:]]* ]]; then missing+=" $name"; fi
        value=${value//\\/\\\\}
        if [[ $value ]]; then secrets[$name]=${value//\"/\\\"}; fi
    done <<<"${conf[secret]-}"
    [[ ! $missing ]] || fail "neither $host_dir nor this host has these secrets:$missing. $(advise_export)"
}

list_secrets() {
    local parts i token path=$config_dir/initial-management.json
    read_secrets
    if has_input secrets.json; then # a template in which @NAME@ stands for the value of a secret
        mapfile -d @ -t parts <"$host_dir/secrets.json"
        for ((i = 1; i < ${#parts[@]}; i += 2)); do parts[i]=${secrets[${parts[i]}]}; done
        printf %s "${parts[@]}" >"$work_dir/secrets.json"
        add_path generated "$work_dir/secrets.json" 640 root "${conf[group]}" reload "$config_dir/secrets.json"
    elif [[ ${conf[secret]-} ]]; then
        fail "$host_dir lacks secrets.json. Nothing was changed."
    fi
    # The first leader creates the management token from this file. The next run removes it, which has no effect.
    if [[ ${conf[initial_token_key]-} ]] && has_input management.token; then
        read -r token <"$host_dir/management.token" || true
        secrets[management.token]=$token
        printf '{"acl": {"tokens": {"%s": "%s"}}}\n' "${conf[initial_token_key]}" "$token" >"$work_dir/initial.json"
        add_path generated "$work_dir/initial.json" 640 root "${conf[group]}" none "$path"
        if [[ ! -e $root$path ]]; then require restart; fi
    fi
    # Settings for a part of one run, such as the promotion of a datacenter. Consul reads this file last.
    if has_input temporary.json; then
        add_path generated "$host_dir/temporary.json" 640 root "${conf[group]}" restart "$config_dir/zz-temporary.json"
    fi
}

fill_app_files() { # @token@ stands for the app's token, which is in secrets/app:NAME
    local name path text token
    while read -r name _ path; do
        [[ $name ]] || continue
        kinds[$path]=generated # The installed file can have a token, also if the new one has none.
        # Root keeps the file until the app's package has created its user.
        if [[ ${attributes[$path]} == '400 0 0' && ${conf[file]} != *"0400 root root none $path"* ]]; then
            report app_without_user "$name" "$node: the user of $name doesn't exist yet"
        fi
        read_text "${sources[$path]}" text
        [[ $text == *@token@* ]] || continue
        read_text "$host_dir/secrets/app:$name" token
        [[ $token ]] || fail "$host_dir lacks the token of $name. $(advise_export)"
        secrets[app:$name]=${token%$'\n'}
        sources[$path]=$work_dir/app:$name:${path##*/}
        printf %s "${text//@token@/"${secrets[app:$name]}"}" >"${sources[$path]}"
    done <<<"${conf[app_file]-}"
}

stamp_of() { stat -Lc %i:%s:%Z "$1" 2>/dev/null || true; } # FILE: changes whenever the file does

explain_binary() { echo "\`$1 version\` says: $(timeout 60 "$1" version 2>&1 | sed -n 1p)"; } # PROGRAM

# False if the binary differs from the one that an earlier run installed for this version.
verify_binary() {
    local copies=$state_dir/programs # The playbook adds a line when it has copied a binary.
    [[ ${installed[version]-} == "$version" && ${installed[binary_checksum]-} ]] || return 0
    binary_checksum=$(checksum_of "$1")
    [[ $binary_checksum != "${installed[binary_checksum]}" ]] || return 0
    add_drift "$1 isn't the binary that ConsulGen installed" restart
    [[ $copies -nt $old_record && ! $1 -nt $copies && $(tail -n 1 "$copies") == "$1" ]]
}

# BINARY becomes a link to BINARY-VERSION, unless it has the right version.
list_binary() {
    local next=$binary-$version found
    [[ $binary ]] || return 0
    if [[ $root ]]; then # An image can be for another architecture.
        if [[ -x $root$next ]]; then add_path link "${next##*/}" 777 root root restart "$binary"; fi
        return 0
    fi
    if [[ ${installed[binary_stamp]-} && ${installed[binary_stamp]} == "$(stamp_of "$binary")" ]]; then
        found=${installed[version]}
        if [[ $found == "$version" ]]; then
            binary_checksum=${installed[binary_checksum]}
            return 0
        fi
    else
        found=$(version_of "$binary")
    fi
    if [[ ${conf[install]} == external ]]; then
        [[ $found ]] || fail "$binary doesn't run. $(explain_binary "$binary")"
        [[ $found == "$version" ]] || fail "$binary is Consul $found, but the inventory has $version. Install $version."
        return 0
    fi
    if [[ $found == "$version" && ! $binary -ef $next ]] && verify_binary "$binary"; then return; fi
    if [[ $found && ! -L $binary ]] && { dpkg -S "$binary" || rpm -qf "$binary"; } &>/dev/null; then
        fail "$binary is Consul $found from a package, but the inventory has $version. Set consul.install: external."
    fi
    if [[ ! $binary -ef $next ]]; then
        add_path link "${next##*/}" 777 root root restart "$binary"
        found=$(version_of "$next")
    fi
    if [[ $found == "$version" ]] && verify_binary "$next"; then
        return 0
    elif [[ $subcommand == check ]]; then
        if [[ ! ${kinds[$binary]-} && $found != "$version" ]]; then add_problem "$next isn't $version" restart; fi
        needs_binary=1
        report needs_program "$next" "would need Consul $version as $next"
    elif [[ -e $next && $found != "$version" ]]; then
        fail "$next doesn't run as Consul $version. $(explain_binary "$next")"
    else
        fail "copy Consul $version to $next first${found:+. If that file is right, add its path to $STATE_DIR/programs}"
    fi
}
