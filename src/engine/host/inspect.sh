# Finds the problems that apply can't repair, for the subcommand check. Nothing here changes the host.
# A "foreign" file is one that ConsulGen didn't write, but that Consul or systemd merges with ours.
#
# Globals read: conf (install.conf), is_occupied (another agent has the unit),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), config_dir, kind_of,
#   removed_files, service, service_manager, unit, work_dir

# Prints the security settings that the file overrides. It omits their values, which can be secrets.
# install.conf has a line security_setting=KEY [VALUE] for each. Without a VALUE, no other file may set the key.
list_overridden_keys() {
    local file=$1
    local text rest key value pattern
    # Drop comments, quotes, and the spaces around = : and {, so that HCL and JSON look alike.
    text=$(sed -E '/^[[:space:]]*(#|;|\/\/)/d; s/["'\''\\]//g; s/[[:space:]]*([=:{])[[:space:]]*/\1/g' "$file")
    while read -r key value; do
        [[ $key ]] || continue
        # This finds the key in HCL, in JSON, and in the option -hcl. A dot stands for the start of a block.
        pattern="[^A-Za-z_]${key//./'[=:]?[{]([^{}]*[^A-Za-z_{}])?'}[=:]([^[:space:],}]*)"
        # So acl.enabled matches both `acl{enabled=true` and `acl:{enabled:true`. The last group is the value.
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

# Usage: read_foreign_files ARRAY
# Appends the path of each foreign file to the array.
read_foreign_files() {
    local -n foreign_files=$1
    local path candidates=()
    [[ $config_dir && ! $is_occupied ]] || return 0
    candidates=("$root$config_dir"/*.{hcl,json})
    if [[ $service_manager == systemd ]]; then
        candidates+=("$root"/{etc,run,usr/lib}/systemd/system/"$unit".service.d/*.conf)
    fi
    for path in "${candidates[@]#"$root"}"; do
        # kind_of has an entry for each path that the host must have.
        if [[ ! ${kind_of[$path]-} ]] && ! contains "$path" "${removed_files[@]}"; then
            foreign_files+=("$path")
        fi
    done
}

# Usage: list_security_overrides PATH...
# Prints a line with the cause and the fix for each of these files that overrides a security setting.
list_security_overrides() {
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

# Succeeds if the agent's own DNS port resolves the name. Hosts need no dig, so this builds the query (RFC 1035, 4.1).
agent_resolves() {
    local name=$1 address=$2 port=$3
    local label header
    local query='\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00' # The header announces one recursive question.
    for label in ${name//./ }; do
        printf -v query '%s\\x%02x%s' "$query" "${#label}" "$label"
    done
    query+='\x00\x00\xff\x00\x01' # The name ends, and the type ANY and the class IN follow.
    # printf would send a packet for each line, and the length of a label can look like a line break.
    printf %b "$query" >"$work_dir/query"
    read -ra header < <(
        exec 4<>"/dev/udp/$address/$port"
        tail -c +1 "$work_dir/query" >&4
        timeout 3 od -An -tu1 -N8 <&4
    )
    [[ ${header[7]-0} != 0 ]] # The eighth byte of the response is the number of answers.
} 2>/dev/null

# Prints the cause and the fix if the agent resolves Consul's names, but the host's resolver doesn't.
list_dns_failure() {
    local resolver name address port servers deadline=$((SECONDS + 20))
    [[ ${conf[dns_forward]-} && $process ]] || return 0
    read -r resolver name address port <<<"${conf[dns_forward]}"
    until timeout 10 getent hosts "$name." >/dev/null; do
        # Without a leader, or if ACLs hide the service, the resolver isn't the cause.
        agent_resolves "$name" "$address" "$port" || return 0
        servers=$(sed -n 's/^nameserver[[:space:]]*//p' /etc/resolv.conf 2>/dev/null) || true
        # The first nameserver must be this machine. A resolv.conf without any nameserver means this machine too.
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
