# --- What differs from install.conf. Nothing here changes the host. ---

compare_host() {
    list_files
    list_secrets
    fill_app_files
    list_binary
    compare_files
    if [[ $is_takeover ]]; then list_old_files; fi
    compare_service
    compare_keyring
    compare_saved_tokens
    compare_units
    compare_proxies
    configure_selinux check
    if [[ ${installed[node]-} && ! ${installed[cluster_id]-} && ${packed[cluster_id]-} ]]; then
        add_problem "the cluster's ID isn't recorded"
    elif [[ ! ${installed[node]-} && ! ${changed[*]} ]]; then
        add_problem "the files aren't recorded"
    fi
}

compare_files() {
    local path line effect
    local -A found=() # mode, owner and group by path
    while IFS= read -r line; do
        if [[ $line ]]; then found[/${line#*/}]=${line%% /*}; fi
    done < <(cd "$root/" && stat -c '%a %u %g /%n' -- "${paths[@]#/}" 2>/dev/null)
    for path in "${paths[@]}"; do
        line=${found[$path]-}
        # Others can't give files away, so only the mode counts.
        if [[ $EUID != 0 && $line ]]; then line="${line%% *} ${attributes[$path]#* }"; fi
        case ${kinds[$path]} in
            link) [[ $(readlink "$root$path") == "${sources[$path]}" ]] || changed+=("$path") ;;
            directory | parent) compare_directory "$path" "$line" ;;
            *) compare_file "$path" "$line" ;;
        esac
    done
    for path in "${changed[@]}"; do require_effect "${effects[$path]}" "$path"; done
    while read -r effect path; do
        if [[ $path && ! ${kinds[$path]-} && -f $root$path ]]; then
            removed+=("$path")
            require_effect "$effect" "$path"
        fi
    done <<<"${installed[file]-}"
}

compare_directory() { # PATH ATTRIBUTES
    [[ $2 != "${attributes[$1]}" && ! (-L $root$1 && $1 == "$data_dir") ]] || return 0
    # A rollback runs as root, and must follow no link that the owner of a directory further up could put there.
    if [[ $2 && ! -L $root$1 && -O $root${1%/*}/.. ]]; then changed_directories+=("$1"); fi
    if [[ $is_takeover && $2 ]]; then
        add_problem "the directory $1 changes, which can lock other users out: $(describe_attributes "$@")"
    elif [[ ${installed[node]-} ]]; then
        add_problem "the directory $1 needs another owner or mode"
    fi
}

compare_file() { # PATH ATTRIBUTES
    local old new
    read_text "$root$1" old
    read_text "${sources[$1]}" new
    if [[ -L $root$1 || $old != "$new" || $2 != "${attributes[$1]}" ]]; then
        changed+=("$1")
        note_edit "$1"
        if [[ ! -L $root$1 && $2 && $old == "$new" ]]; then add_problem "$1: $(describe_attributes "$@")"; fi
    elif [[ $process && $1 -nt $old_record && ${effects[$1]} == @(reload|restart) ]]; then
        add_drift "$service may have read an edited $1"
        require_effect "${effects[$1]}" "$1"
    fi
}

describe_attributes() { # PATH ATTRIBUTES: prints how they differ from the wanted ones
    local mode owner group new_mode new_owner new_group text=''
    read -r mode owner group <<<"$2"
    read -r new_mode new_owner new_group <<<"${attributes[$1]}"
    if [[ $owner != "$new_owner" ]]; then
        text+=", owner $(name_of passwd "$owner") -> $(name_of passwd "$new_owner")"
    fi
    if [[ $group != "$new_group" ]]; then text+=", group $(name_of group "$group") -> $(name_of group "$new_group")"; fi
    if [[ $mode != "$new_mode" ]]; then text+=", mode $mode -> $new_mode"; fi
    echo "${text#, }"
}

name_of() { # passwd|group NUMBER: the name on this machine, or else the number
    local entry
    entry=$(getent "$1" "$2") || entry=$2
    echo "${entry%%:*}"
}

note_edit() { # PATH, of a file that differs. The subcommand firewall writes its rules without a new record.
    [[ ${installed[file]-}$'\n' == *" $1"$'\n'* && $1 != "${conf[firewall_rules]-}" ]] || return 0
    if [[ ! -e $root$1 ]]; then
        drift+=("$1 was deleted")
    elif [[ $root$1 -nt $old_record ]]; then
        drift+=("$1 was edited")
    fi
}

require_effect() { # EFFECT PATH, of a file that changes
    local name old
    [[ $1 != none ]] || return 0
    if [[ $1 != @(reload|restart) ]]; then
        stale_units[$1]=1
        return
    fi
    # A service that somebody else started may have read the file as they had edited it.
    if [[ $root$2 -nt $old_record && $process != "${installed[process]-}" && $role != load_balancer ]]; then
        require restart
    fi
    # Not every change of the unit needs a restart: compare_service looks at unit_hash.
    if [[ $2 != "${conf[unit_file]-}" ]]; then require "$1"; fi
    if [[ $2 == "$config_dir/secrets.json" ]]; then
        read_text "$root$2" old
        for name in ${conf[restart_secret]-}; do
            if [[ $old != *"\"${secrets[$name]}\""* ]]; then require restart; fi
        done
    fi
}

compare_service() {
    local name
    if [[ -e $undo ]]; then add_drift 'the last run was interrupted' restart; fi
    [[ $process ]] || return 0
    if [[ ${option[repair]-} ]]; then require "${option[repair]}"; fi
    if [[ ${installed[pending]-} == "$process "* ]]; then require "${installed[pending]#* }"; fi
    if is_moving; then require restart; fi
    for name in start stop pid log; do
        if [[ ${installed[${name}_command]-} != "${conf[${name}_command]-}" ]]; then
            add_problem "its $name command changes"
        fi
    done
    for name in restart_hash unit_hash; do
        if [[ ${installed[$name]-} != "${conf[$name]-}" ]]; then require restart; fi
    done
    if [[ $role != load_balancer ]]; then
        compare_running_binary
    elif ! is_listening; then
        add_problem "$service doesn't listen on all of its ports" reload
    fi
}

compare_running_binary() {
    local program=/proc/${process%:*}/exe
    if [[ $program -ef $binary && ! ${kinds[$binary]-}$needs_binary ]]; then
        running_version=$version
    elif [[ $(readlink "$program") == */@(consul|"${binary##*/}")*([^/]) ]]; then
        running_version=$(version_of "$program")
    else
        return 0 # The unit starts Consul through another program.
    fi
    [[ $running_version ]] || return 0
    report running "$running_version"
    if [[ $running_version != "$version" ]]; then
        add_problem "runs Consul $running_version, expected $version" restart
    elif [[ $binary_checksum && ! $program -ef $binary && $(checksum_of "$program") != "$binary_checksum" ]]; then
        add_drift "runs a different binary than $binary" restart
    fi
}

# Consul ignores the key in its configuration once it has a keyring. Leaves option[keyring] as keep or reset.
compare_keyring() {
    local stored key=${conf[gossip_key]-}
    if [[ ${conf[gossip_secret]-} ]]; then key=${secrets[${conf[gossip_secret]}]}; fi
    read_text "$root${old_data_dir:-/nonexistent}/serf/local.keyring" stored
    if [[ ${option[keyring]-} == switch ]]; then
        stored=${stored%%,*} # The agent encrypts with its first key.
        option[keyring]=reset
    fi
    if [[ ! $stored || ${option[keyring]-} == keep || ($key && $stored == *"\"$key\""*) ]]; then
        option[keyring]=keep
    elif [[ ! $key && ${installed[has_gossip_key]-} ]]; then
        option[keyring]=reset
    elif [[ ! $key ]]; then
        option[keyring]=keep
    elif [[ ${option[keyring]-} == reset ]]; then
        add_problem 'the keyring lacks the gossip key' restart
    elif [[ $subcommand == check ]]; then
        add_problem 'the keyring lacks the gossip key'
    else
        fail "the keyring lacks the gossip key. Run 'consulgen apply' first, or pass --keyring reset."
    fi
}

# Consul prefers a token that `consul acl set-agent-token` has saved to the one in its configuration.
compare_saved_tokens() {
    local saved name
    read_text "$root${old_data_dir:-/nonexistent}/acl-tokens.json" saved
    for name in ${conf[configured_token]-}; do
        [[ $saved =~ \"$name\":\ *\"[^\"] ]] || continue
        has_saved_tokens=1
        add_drift "a saved $name token overrides the configured one" reload
    done
}

show_difference() { # PATH: never the content of secrets, or of files that we didn't write
    [[ ${kinds[$1]} == file ]] || return 0
    if [[ -e $root$1 && ${installed[file]-}$'\n' != *" $1"$'\n'* ]]; then
        report diff "$1 replaces a file that ConsulGen didn't write" "  It replaces a file that ConsulGen didn't write."
    else
        report_each diff "$(hide_secrets "$(diff -uN --label "$1" --label "$1" "$root$1" "${sources[$1]}")")"
    fi
}

report_differences() { # [would]
    local path name action problem rules=${conf[firewall_rules]-}
    for path in "${changed[@]}"; do
        report change "$path" "${1:+would }change $path"
        if [[ ${option[diff]-} ]]; then show_difference "$path"; fi
    done
    while read -r name action path; do
        if [[ $action != none ]] && contains "$path" "${changed[@]}"; then
            report app "$action $name" "$name needs a $action for $path"
        fi
    done <<<"${conf[app_file]-}"
    for path in "${removed[@]}"; do report remove "$path" "${1:+would }remove $path"; done
    for problem in "${problems[@]}"; do report problem "$problem" "$problem"; done
    for problem in "${drift[@]}"; do report drift "$problem"; done
    if [[ $config_dir && -e $root$config_dir/initial-management.json ]]; then report initial_token yes; fi
    if [[ ${installed[firewall]-}/${installed[unit]-} == "${conf[firewall]-}/$unit" ]] &&
        contains "$rules" "${changed[@]}"; then
        report firewall rules
        if [[ ${#changed[@]} == 1 && ! ${removed[*]}${problems[*]} && $required_action == none ]]; then
            report firewall only
        fi
    fi
}

validate_firewall() { # Without its firewall, Consul's ports would be open to everyone.
    local output rules=${conf[firewall_rules]-}
    if [[ $has_service_manager && ${conf[firewall]-} == nftables ]] && contains "$rules" "${changed[@]}"; then
        output=$(nft -c -f "${sources[$rules]}" 2>&1) || fail "nft rejects $rules; nothing was changed: $output"
    fi
}

validate_ca() {
    local path=${conf[ca_file]-}
    if [[ -s $path && ! ${installed[node]-} && ! ${option[force]-} ]] && contains "$path" "${changed[@]}"; then
        # The first line of a certificate contains its serial number.
        grep -A 1 -h BEGIN "$path" | grep -v -e - | grep -qFf - "${sources[$path]}" ||
            fail "$path has a different CA, which ConsulGen didn't install. To replace it, use --force."
    fi
}

validate_configuration() {
    local path output program=$binary copy=$work_dir/config
    [[ $config_dir ]] || return 0
    if [[ ${kinds[$binary]-} == link ]]; then program=$binary-$version; fi
    if [[ $needs_binary || ! -x $program || ($process && $required_action == none) ]]; then return 0; fi
    mkdir "$copy"
    for path in "$config_dir"/*.{hcl,json}; do
        if [[ -f $path ]] && ! contains "$path" "${removed[@]}"; then cp -L "$path" "$copy"; fi
    done
    for path in "${paths[@]}"; do
        if [[ ${path%/*} == "$config_dir" && -f ${sources[$path]} ]]; then
            cp "${sources[$path]}" "$copy/${path##*/}"
        fi
    done
    ulimit -Sn "$(ulimit -Hn)" # Consul compares its limits with that of open files, which its unit raises.
    output=$(timeout 60 "$program" validate "$copy" 2>&1) ||
        fail "Consul rejects the new configuration; nothing was changed: ${output//"$copy"/"$config_dir"}"
}
