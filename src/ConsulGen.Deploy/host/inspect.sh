# --- What apply can't repair. Each list_ function prints a line with the cause and the fix for every finding. ---

# install.conf has a line `security_setting=KEY VALUE` for each. Without a VALUE, no other file may set the key.
list_overridden_keys() { # FILE: only names, because values can be secrets
    local text rest key value pattern
    text=$(sed -E '/^[[:space:]]*(#|;|\/\/)/d; s/["'\''\\]//g; s/[[:space:]]*([=:{])[[:space:]]*/\1/g' "$1")
    while read -r key value; do
        [[ $key ]] || continue
        # This finds the key in HCL, in JSON, and in the option -hcl. A dot stands for the start of a block.
        pattern="[^A-Za-z_]${key//./'[=:]?[{]([^{}]*[^A-Za-z_{}])?'}[=:]([^[:space:],}]*)"
        rest=" $text"
        while [[ $rest =~ $pattern ]]; do
            if [[ ${BASH_REMATCH[-1]} != "$value" ]]; then
                echo "$key"
                break
            fi
            rest=${rest#*"${BASH_REMATCH[0]}"}
        done
    done <<<"${conf[security_setting]-}"
}

find_foreign_files() { # ARRAY: the files that Consul or systemd merges with ours
    local -n foreign_files=$1
    local path candidates=()
    [[ $config_dir && ! $is_occupied ]] || return 0
    candidates=("$root$config_dir"/*.{hcl,json})
    if [[ $service_manager == systemd ]]; then
        candidates+=("$root"/{etc,run,usr/lib}/systemd/system/"$unit".service.d/*.conf)
    fi
    for path in "${candidates[@]#"$root"}"; do
        if [[ ! ${kinds[$path]-} ]] && ! contains "$path" "${removed[@]}"; then foreign_files+=("$path"); fi
    done
}

list_security_overrides() { # PATH...
    local path keys
    for path; do
        [[ -f $root$path ]] || continue
        keys=$(list_overridden_keys "$root$path")
        if [[ $keys ]]; then
            echo "$path overrides ${keys//$'\n'/, }. Remove that from the file and restart $service," \
                "or move it into the inventory."
        fi
    done
}

# For each service and check that was registered through the API: the start of the accessor ID that ConsulGen would have
# given its token (derive_accessor in objects/acl.py), and its ID.
list_registrations() {
    local path text token
    local -A hashes=()
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/{services,checks}/*; do
        read_text "$path" text
        [[ $text =~ \"Token\":\"([0-9a-fA-F-]{36})\" ]] || continue
        token=${BASH_REMATCH[1]}
        [[ $text =~ \"(CheckID|ID)\":\"([[:alnum:]:._@-]+) && $text != *'"ServiceID":"'[!\"]* ]] || continue
        hashes[$token]=${hashes[$token]-$(printf 'accessor of %s' "$token" | sha256sum)}
        echo "${hashes[$token]:0:8}-${hashes[$token]:8:4} ${BASH_REMATCH[2]}"
    done
}

list_registered_services() { # the names of those that applications have registered through the API
    local path text
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/services/*; do
        read_text "$path" text
        if [[ $text =~ \"Service\":\"([[:alnum:]:._@-]+)\" ]]; then echo "${BASH_REMATCH[1]}"; fi
    done
}

list_registered_checks() { # "TYPE ID" of each check that an application has registered. Old versions save no type.
    local path text
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/checks/*; do
        read_text "$path" text
        if [[ $text =~ \"CheckID\":\"([[:alnum:]:._@ -]+)\".*\"Type\":\"([a-z2_]+)\" ]]; then
            echo "${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"
        fi
    done
}

agent_resolves() { # NAME ADDRESS PORT: asks the agent itself, with a DNS query as in RFC 1035, 4.1
    local label query='\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00' header
    for label in ${1//./ }; do printf -v query '%s\\x%02x%s' "$query" "${#label}" "$label"; done
    query+='\x00\x00\xff\x00\x01' # any type
    # printf would send a packet for each line, and the length of a label can look like a line break.
    printf %b "$query" >"$work_dir/query"
    read -ra header < <(
        exec 4<>"/dev/udp/$2/$3"
        tail -c +1 "$work_dir/query" >&4
        timeout 3 od -An -tu1 -N8 <&4
    )
    [[ ${header[7]-0} != 0 ]] # the number of answers
} 2>/dev/null

list_dns_failure() {
    local resolver name address port servers deadline=$((SECONDS + 20))
    [[ ${conf[dns_forward]-} && $process ]] || return 0
    read -r resolver name address port <<<"${conf[dns_forward]}"
    until timeout 10 getent hosts "$name." >/dev/null; do
        # Without a leader, or if ACLs hide the service, the resolver isn't the cause.
        agent_resolves "$name" "$address" "$port" || return 0
        servers=$(sed -n 's/^nameserver[[:space:]]*//p' /etc/resolv.conf 2>/dev/null) || true
        if [[ ${servers:-127.} != @(127.*|::1*|"${conf[address]}"*) ]]; then
            echo "$name doesn't resolve, because /etc/resolv.conf names ${servers//$'\n'/, } and not $resolver." \
                "Make the address of $resolver its first nameserver, or remove dns_forward."
            return
        elif ((SECONDS >= deadline)); then # unbound avoids a server for 15 seconds after it was down.
            echo "$name doesn't resolve, although the agent answers. Check that $resolver listens on the nameserver" \
                "of /etc/resolv.conf, and that it reads the file for Consul."
            return
        fi
        sleep 1
    done
}
