# Collects the directories and files that the host must have, and fills the secrets into the files that need them.
# The results are wanted_paths, and temporary files in work_dir. Nothing is installed here.
#
# Globals read: conf (install.conf), host_dir (the files to install), root (the path prefix of an image), config_dir,
#   node, work_dir
# Globals set: attributes_of (the wanted MODE UID GID), installed (the record of the last run), effect_of, kind_of,
#   secrets, source_of, wanted_paths

# Adds a path to wanted_paths, and describes it in four maps:
#   kind_of        directory, parent (a directory that was created only to hold a file), file, secret_file,
#                  generated (a file with secrets filled in), link, or foreign (it is never changed or removed)
#   source_of      the file with the wanted content, or the target of a link
#   attributes_of  "MODE UID GID", as `stat` prints them
#   effect_of      what a change requires: none, reload, restart, or the name of another unit to restart
add_wanted_path() {
    local kind=$1 source=$2 mode=$3 owner=$4 group=$5 effect=$6 path=$7
    local uid gid
    read_account_id passwd "$owner" uid
    read_account_id group "$group" gid
    wanted_paths+=("$path")
    kind_of[$path]=$kind
    source_of[$path]=$source
    attributes_of[$path]="${mode#0} $uid $gid"
    effect_of[$path]=$effect
}

# The record can name a wanted file through a link, such as /lib/a for /usr/lib/a. This gives it the wanted path, so
# that the run doesn't remove the file as an old one.
resolve_recorded_files() {
    local effect old path lines='' wanted=${conf[file]-}$'\n'${conf[secret_file]-}$'\n'
    [[ ${installed[file]-} ]] || return 0
    if [[ $config_dir ]]; then wanted+="- - - - $config_dir/secrets.json"$'\n'; fi
    while read -r effect old; do
        if [[ $wanted != *" $old"$'\n'* ]]; then
            while read -r _ _ _ _ path; do
                if [[ ${path##*/} == "${old##*/}" && $root${path%/*} -ef $root${old%/*} ]]; then old=$path; fi
            done <<<"$wanted"
        fi
        lines+="$effect $old"$'\n'
    done <<<"${installed[file]}"
    installed[file]=${lines%$'\n'}
}

# Adds the directories and files that install.conf lists, and the parent directories that earlier runs have created.
add_wanted_files() {
    local kind mode owner group effect path
    resolve_recorded_files
    while read -r mode owner group path; do
        # check_directories has given the shared ones the kind "foreign".
        if [[ $path && ! ${kind_of[$path]-} ]]; then
            add_wanted_path directory '' "$mode" "$owner" "$group" none "$path"
        fi
    done <<<"${conf[directory]-}"
    while IFS= read -r path; do
        # A path with an entry in kind_of is already wanted, and keeps its own attributes.
        if [[ $path && ! ${kind_of[$path]-} && -d $root$path && ! -L $root$path ]]; then
            add_wanted_path parent '' 755 root root none "$path"
        fi
    done <<<"${installed[parent]-}"
    for kind in file secret_file; do
        while read -r mode owner group effect path; do
            [[ $path ]] || continue
            if [[ $kind == file ]] || has_input_file "rootfs$path"; then
                add_wanted_path "$kind" "$host_dir/rootfs$path" "$mode" "$owner" "$group" "$effect" "$path"
            else
                kind_of[$path]=foreign # The user provides this secret file, so it is never changed or removed.
            fi
        done <<<"${conf[$kind]-}"
    done
}

describe_how_to_get_secrets() {
    if [[ -e $host_dir/secrets.conf ]]; then
        echo "ConsulGen doesn't manage them, so put them on this host."
    else
        echo "A bundle has no secrets: install the directory that 'consulgen export INVENTORY $node -o DIR' writes."
    fi
}

# Reads the value of each secret into `secrets`, from host_dir or from a file on the host. Fails if one is missing.
read_secrets() {
    local name path value missing=''
    while read -r _ _ _ _ path; do
        if [[ $path && ${kind_of[$path]} == foreign && ! -e $root$path ]]; then
            missing+=" $path"
        fi
    done <<<"${conf[secret_file]-}"
    # Each line is NAME [PATH]. Without a PATH, the value is in host_dir/secrets/NAME.
    while read -r name path; do
        [[ $name ]] || continue
        value=''
        if [[ $path ]]; then
            if has_input_file "rootfs$path"; then read_text "$host_dir/rootfs$path" value; fi
            if [[ ! $value ]]; then read_text "$root$path" value; fi
        elif has_input_file "secrets/$name"; then
            read_text "$host_dir/secrets/$name" value
        fi
        value=${value%$'\n'}
        if [[ ! $value ]]; then missing+=" $name"; fi
        if [[ $value == *[[:cntrl:]]* ]]; then
            fail "the secret $name has a control character. Save it as one line, without a Windows line ending."
        fi
        # Escape backslashes and quotes for JSON.
        value=${value//\\/\\\\}
        if [[ $value ]]; then secrets[$name]=${value//\"/\\\"}; fi
    done <<<"${conf[secret]-}"
    if [[ $missing ]]; then
        fail "neither $host_dir nor this host has these secrets:$missing. $(describe_how_to_get_secrets)"
    fi
}

# Adds the configuration files that can't be in a bundle, because they contain secrets or apply only to this run.
add_generated_files() {
    local parts i token path=$config_dir/initial-management.json
    read_secrets
    if has_input_file secrets.json; then
        # In this template, @NAME@ stands for a secret. After splitting at each @, every second part is a name.
        mapfile -d @ -t parts <"$host_dir/secrets.json"
        for ((i = 1; i < ${#parts[@]}; i += 2)); do
            parts[i]=${secrets[${parts[i]}]}
        done
        printf %s "${parts[@]}" >"$work_dir/secrets.json"
        add_wanted_path generated "$work_dir/secrets.json" 640 root "${conf[group]}" reload "$config_dir/secrets.json"
    elif [[ ${conf[secret]-} ]]; then
        fail "$host_dir lacks secrets.json. Nothing was changed."
    fi
    # The first leader creates the management token from this file. The next run removes the file, which needs no reload
    # or restart.
    if [[ ${conf[initial_token_key]-} ]] && has_input_file management.token; then
        read -r token <"$host_dir/management.token" || true
        secrets[management.token]=$token
        printf '{"acl": {"tokens": {"%s": "%s"}}}\n' "${conf[initial_token_key]}" "$token" >"$work_dir/initial.json"
        add_wanted_path generated "$work_dir/initial.json" 640 root "${conf[group]}" none "$path"
        if [[ ! -e $root$path ]]; then raise_required_action restart; fi
    fi
    # The engine sends temporary settings for steps such as promoting a datacenter. Consul reads zz-* last.
    if has_input_file temporary.json; then
        add_wanted_path generated "$host_dir/temporary.json" 640 root "${conf[group]}" restart \
            "$config_dir/zz-temporary.json"
    fi
}

# Replaces @token@ in the files of apps, such as Vault or Nomad, with the token from secrets/app:NAME.
fill_in_app_tokens() {
    local name path text token
    while read -r name _ path; do
        [[ $name ]] || continue
        kind_of[$path]=generated # This keeps the file out of diffs, because its old version can contain a token.
        # If root owns the file although install.conf names another user, the app's package isn't installed yet.
        if [[ ${attributes_of[$path]} == '400 0 0' && ${conf[file]} != *"0400 root root none $path"* ]]; then
            report app_without_user "$name" "$node: the user of $name doesn't exist yet"
        fi
        read_text "$host_dir/secrets/app:$name" token
        if [[ $token ]]; then secrets[app:$name]=${token%$'\n'}; fi
        has_input_file "templates$path" || continue # Files without a token are in rootfs.
        read_text "$host_dir/templates$path" text
        [[ $token ]] || fail "$host_dir lacks the token of $name. $(describe_how_to_get_secrets)"
        source_of[$path]=$work_dir/app:$name:${path##*/}
        printf %s "${text//@token@/"${secrets[app:$name]}"}" >"${source_of[$path]}"
    done <<<"${conf[app_file]-}"
}
