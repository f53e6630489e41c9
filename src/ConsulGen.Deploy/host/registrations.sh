# Lists the services and checks that applications have registered through the agent's API, which no inventory shows.
# The agent saves each as a JSON file in its data_dir, so reading them needs neither a token nor a running agent.
#
# Globals read: root (the path prefix of an image), data_dir, old_data_dir

report_registrations() {
    report_each registered "$(list_registration_tokens)"
    report_each registered_service "$(list_registered_services)"
    report_each registered_check "$(list_registered_checks)"
}

# Prints "ACCESSOR_PREFIX ID" for each service and each check of the node, so that the engine knows which tokens are in
# use. ConsulGen derives a token's accessor ID from a hash of its secret (derive_accessor in the engine). The same hash
# here identifies the token without revealing it.
list_registration_tokens() {
    local path text token
    local -A hashes=()
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/{services,checks}/*; do
        read_text "$path" text
        [[ $text =~ \"Token\":\"([0-9a-fA-F-]{36})\" ]] || continue
        token=${BASH_REMATCH[1]}
        # Capture the first ID, as in "ID":"web". Skip a check that belongs to a service: its ServiceID isn't empty.
        [[ $text =~ \"(CheckID|ID)\":\"([[:alnum:]:._@-]+) && $text != *'"ServiceID":"'[!\"]* ]] || continue
        hashes[$token]=${hashes[$token]-$(printf 'accessor of %s' "$token" | sha256sum)}
        echo "${hashes[$token]:0:8}-${hashes[$token]:8:4} ${BASH_REMATCH[2]}"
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

# Prints "TYPE ID" for each check. Old versions of Consul save no type, so their checks are left out.
list_registered_checks() {
    local path text
    [[ $old_data_dir ]] || return 0
    for path in "$root$old_data_dir"/checks/*; do
        read_text "$path" text
        if [[ $text =~ \"CheckID\":\"([[:alnum:]:._@ -]+)\".*\"Type\":\"([a-z2_]+)\" ]]; then
            echo "${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"
        fi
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
