# Lists the services and checks that applications have registered through the agent's API, which no inventory shows.
# The agent saves each as a JSON file in its data_dir, so reading them needs neither a token nor a running agent.
#
# Globals read: root (the path prefix of an image), config_dir, data_dir, old_data_dir, source_of

readonly JSON_STRING='"([^"\[:cntrl:]]|\\["\/bfnrt]|\\u[[:xdigit:]]{4})*"'

declare -A token_hashes=() # by the token. Many registrations have the same one.

# Reports a JSON object for each service and check. hosts/registrations.py explains its fields.
report_registrations() {
    local path text json id service_id service address type token hash
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/{services,checks}/*; do
        [[ ${path##*/} =~ ^[0-9a-f]+$ ]] || continue
        read_text "$path" text
        if [[ ${path%/*} == */services ]]; then
            read_json_string ID "$text" id
            read_json_string Service "$text" service
            read_json_string Address "$text" address
            read_json_string Token "$text" token
            json="\"service_id\":$id,\"service\":$service,\"address\":$address"
        else
            read_json_string CheckID "$text" id
            read_json_string ServiceID "$text" service_id
            read_json_string ServiceName "$text" service
            read_json_string Type "$text" type
            read_json_string Token "$text" token
            json="\"service_id\":$service_id,\"service\":$service,\"check_id\":$id,\"check_type\":$type"
        fi
        [[ $id != '""' ]] || continue # The application has just deregistered it.
        hash_token "${token:1:-1}" hash
        report registration "{$json,\"token\":\"$hash\"}"
    done
}

# Usage: read_json_string KEY JSON VARIABLE
# Sets the variable to the first string with this key, with its quotes and escapes. Without one, it is "".
read_json_string() {
    printf -v "$3" '""'
    if [[ $2 =~ \"$1\":($JSON_STRING) ]]; then printf -v "$3" %s "${BASH_REMATCH[1]}"; fi
}

# Usage: hash_token TOKEN VARIABLE
# Identifies a token without revealing it, like derive_accessor and abbreviate_accessor in the engine. Empty for none.
hash_token() {
    printf -v "$2" ''
    [[ $1 ]] || return 0
    token_hashes[$1]=${token_hashes[$1]-$(printf 'accessor of %s' "$1" | sha256sum)}
    printf -v "$2" %s "${token_hashes[$1]:0:8}-${token_hashes[$1]:8:4}"
}

# Reports the hash of the token for registrations that have none, before and after the change. One that was set through
# the API wins, until a deployment installs another one.
report_default_tokens() {
    local saved installed_token wanted_token name file hash installed_files=() wanted_files=()
    [[ $old_data_dir ]] || return 0
    [[ -d $root$old_data_dir/services || -d $root$old_data_dir/checks ]] || return 0
    read_text "$root$old_data_dir/acl-tokens.json" saved
    read_json_string default "$saved" saved
    saved=${saved:1:-1}
    for name in consul.hcl consul.json secrets.json; do
        wanted_files+=("${source_of[$config_dir/$name]-}")
    done
    for file in "$root$config_dir"/*; do
        if [[ $file == *.@(hcl|json) ]]; then installed_files+=("$file"); fi
    done
    installed_token=$(read_default_token "${installed_files[@]}")
    wanted_token=$(read_default_token "${wanted_files[@]}")
    hash_token "${saved:-$installed_token}" hash
    report default_token "$hash"
    hash_token "${wanted_token:-$saved}" hash
    report new_default_token "$hash"
}

# Prints the default token of the last of these files that has one.
read_default_token() {
    # This matches `tokens { default = "TOKEN"` and `acl_token = "TOKEN"` in HCL, and the same in JSON.
    local pattern='(tokens"?[ :=]*\{[^}]*[[:space:]"]default|acl_token)"? *[:=] *"([^"]+)"'
    local file text token=''
    for file; do
        read_text "$file" text
        if [[ $text =~ $pattern ]]; then token=${BASH_REMATCH[2]}; fi
    done
    printf '%s\n' "$token"
}

# Reports the machine's name and addresses, and the networks of its containers. A service there leaves with the machine.
report_own_addresses() {
    local interface address
    report own_address "$HOSTNAME"
    # A line starts like "2: eth0    inet 10.0.0.7/24".
    while read -r _ interface _ address _; do
        case $interface in
            docker* | br-???????????? | podman* | cni* | nomad) report own_address "$address" ;;
            *) report own_address "${address%/*}" ;;
        esac
    done < <(ip -oneline address 2>/dev/null)
}

# Empties the tokens in the definitions of a data directory, and the headers with which HTTP checks log in.
delete_registration_tokens() {
    local directory=$1
    local path
    local tokens="s#\"Token\":$JSON_STRING#\"Token\":\"\"#g"
    local headers="s#(\"[a-z-]*(token|authorization)\":)\\[($JSON_STRING,?)*\\]#\\1[]#gI"
    for path in "$directory"/{services,checks}; do
        [[ -d $path ]] || continue
        # find follows no links, which the agent's user could have put there.
        find "$path" -type f -exec sed -Ei -e "$tokens" -e "$headers" {} +
    done
}

# Prints the name of each service.
list_registered_services() {
    local path text
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/services/*; do
        read_text "$path" text
        if [[ $text =~ \"Service\":\"([[:alnum:]:._@-]+)\" ]]; then echo "${BASH_REMATCH[1]}"; fi
    done
}

# Prints "SECONDS [SERVICE]" for each check with an interval: that interval, plus Consul's default timeout.
list_registered_check_seconds() {
    local path text seconds default_timeout=10 nanoseconds_per_second=1000000000
    for path in "$root$data_dir"/checks/*; do
        read_text "$path" text
        [[ $text =~ \"Interval\":([1-9][0-9]*) ]] || continue
        seconds=$((BASH_REMATCH[1] / nanoseconds_per_second + default_timeout))
        if [[ $text =~ \"ServiceName\":\"([[:alnum:]:._@-]*)\" ]]; then echo "$seconds ${BASH_REMATCH[1]}"; fi
    done
}
