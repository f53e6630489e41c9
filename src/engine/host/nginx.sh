# Adds streams and sites to an nginx that serves the team's other sites too. So nginx is never stopped or restarted, and
# a change is refused if it would take a port, a name or the default server from another site.
#
# Globals read: conf (install.conf), process (PID:START_TIME of the running service),
#   root (the path prefix of an image), changed_files, removed_files, role, source_of, wanted_paths
# Globals set: proxy_error, stale_units (the units to restart)

readonly NGINX_CONF=/etc/nginx/nginx.conf
readonly NGINX_ERROR_LOG=/var/log/nginx/error.log
readonly NGINX_PID_FILE=/run/nginx.pid

# What read_nginx_file finds in the configuration as it will be after the change.
nginx_files=()
nginx_stream_files=() # the files that open a stream block
nginx_modules=''
nginx_user=''
nginx_context='' # http, mail or stream: the block that read_nginx_file is in
# Each server block has an index in these lists, in the order in which nginx reads them.
server_files=()
server_contexts=()
server_listens=() # the arguments of each `listen`, one in each line
server_names=()   # the names in lower case, with a space before and after each

# Tests the installed files, and prints nginx's errors.
# If nginx is stopped, its test creates an empty PID file. With Debian's policy for SELinux, that file gets a label with
# which nginx can't start, so this deletes it again.
test_nginx() {
    local had_pid_file='' exit_code=0
    if [[ -e $NGINX_PID_FILE ]]; then had_pid_file=1; fi
    nginx -t -q 2>&1 || exit_code=$?
    if [[ ! $had_pid_file && ! -s $NGINX_PID_FILE ]]; then rm -f $NGINX_PID_FILE; fi
    return "$exit_code"
}

# Tests the installed files, and then reloads nginx, or starts it if it is stopped. Sets proxy_error.
reload_or_start_nginx() {
    proxy_error=$(test_nginx) || return 1
    if systemctl is-active --quiet nginx; then reload_proxy nginx; else restart_proxy nginx; fi
}

# Ends the script unless nginx can load our files beside the others.
validate_nginx() {
    local path output
    # An error in one of our own files must not prevent its repair.
    if ! output=$(test_nginx) && ! has_installed_nginx_file; then
        fail "nginx rejects its current configuration. Nothing was changed. Fix it first: $output"
    fi
    read_nginx_file $NGINX_CONF 0
    while IFS= read -r path; do
        contains "$path" "${nginx_files[@]}" || fail "$NGINX_CONF doesn't include $path. Nothing was changed.
Add \`include ${path%/*}/*.conf;\` $(describe_include_position "$path"), or set os_family."
    done <<<"${conf[nginx_file]}"
    if [[ ${conf[nginx_file]} == */stream.d/* ]]; then require_stream_support; fi
    require_readable_password_files
    refuse_nginx_conflicts
}

has_installed_nginx_file() {
    local path
    while IFS= read -r path; do
        if [[ -e $path ]]; then return 0; fi
    done <<<"${conf[nginx_file]}"
    return 1
}

describe_include_position() {
    if [[ $1 == */modules?(-enabled)/* ]]; then echo 'at its top'; else echo 'at the end of its http block'; fi
}

require_stream_support() {
    local path
    if [[ $nginx_modules != *ngx_stream_module* && "$(nginx -V 2>&1) " != *'--with-stream '* ]]; then
        fail "nginx lacks its stream module. Nothing was changed.
Install the package libnginx-mod-stream or nginx-mod-stream."
    fi
    for path in "${nginx_stream_files[@]}"; do
        is_our_nginx_file "$path" || fail "$path has a stream block, and nginx allows only one. Nothing was changed.
Move its content to a file in /etc/nginx/stream.d, which our stream block includes."
    done
}

# The workers read a password file for each request, and answer with an error if they can't.
require_readable_password_files() {
    local key path
    [[ $nginx_user ]] || return 0
    while read -r key path; do
        [[ $key == site.auth_basic_user_file ]] || continue
        setpriv --reuid "$nginx_user" --regid "$(id -g "$nginx_user")" --init-groups test -r "$path" ||
            fail "nginx's user $nginx_user can't read $path. Nothing was changed.
Run: chgrp $(id -gn "$nginx_user") $path && chmod g+r $path"
    done <<<"${conf[team_path]-}"
}

is_our_nginx_file() {
    [[ $'\n'${conf[nginx_file]}$'\n' == *$'\n'"$1"$'\n'* ]]
}

# Usage: read_nginx_file PATH DEPTH
# Adds what the file and those that it includes contain to the globals at the top of this file.
read_nginx_file() {
    local path=$1 depth=$2 name arguments included
    [[ -f ${source_of[$path]:-$path} ]] && ((depth < 10)) || return 0
    nginx_files+=("$path")
    while read -r name arguments; do
        case "$name $arguments" in
            'http {' | 'mail {' | 'stream {')
                nginx_context=$name
                if [[ $name == stream ]]; then nginx_stream_files+=("$path"); fi
                ;;
            'server {')
                server_files+=("$path")
                server_contexts+=("$nginx_context")
                server_listens+=('')
                server_names+=(' ')
                ;;
            'listen '*) if [[ ${server_files[*]} ]]; then server_listens[-1]+=$arguments$'\n'; fi ;;
            'server_name '*) if [[ ${server_files[*]} ]]; then server_names[-1]+="${arguments,,} "; fi ;;
            'load_module '*) nginx_modules+=" $arguments" ;;
            'user '*) if [[ ! $nginx_context ]]; then nginx_user=${arguments%% *}; fi ;;
            'include '*)
                while IFS= read -r included; do
                    read_nginx_file "$included" $((depth + 1))
                done < <(list_included_files "$arguments")
                ;;
        esac
    done < <(list_nginx_directives "${source_of[$path]:-$path}")
}

# Prints the directives that read_nginx_file looks for, each in one line, and without comments, quotes and semicolons.
list_nginx_directives() {
    local file=$1
    sed -E 's/(^|[[:space:];{}])#.*/\1/' "$file" | tr -d "\"'" | tr -s '[:space:]' ' ' |
        sed -E 's/ ?[;}]/\n/g; s/ ?\{/ {\n/g' |
        grep -E '^ ?(http|include|listen|load_module|mail|server|server_name|stream|user) ' || true
}

# Prints the files that an `include` names after the change, in nginx's order.
list_included_files() {
    local pattern=$1 path
    if [[ $pattern != /* ]]; then pattern=${NGINX_CONF%/*}/$pattern; fi
    {
        compgen -G "$pattern" || true
        for path in "${wanted_paths[@]}"; do
            # shellcheck disable=SC2053 # The right side is a pattern. Its * must not match a slash.
            if [[ $path == $pattern && ${path//[^\/]/} == "${pattern//[^\/]/}" ]]; then echo "$path"; fi
        done
    } | sort -u | while IFS= read -r path; do
        contains "$path" "${removed_files[@]}" || echo "$path"
    done
}

# Prints "INDEX PROTOCOL PORT ADDRESS PARAMETER..." for each `listen` of each server block.
list_nginx_sockets() {
    local i socket parameters address ports port protocol
    for i in "${!server_files[@]}"; do
        # Without `listen`, a server has port 80.
        while read -r socket parameters; do
            if [[ ! $socket || $socket == unix:* ]]; then
                continue
            elif [[ $socket == +([0-9-]) ]]; then
                address=0.0.0.0 ports=$socket
            elif [[ $socket == *:+([0-9-]) ]]; then
                address=${socket%:*} ports=${socket##*:}
            else
                address=$socket ports=80
            fi
            address=${address//[][]/}
            protocol=tcp
            if [[ " $parameters " == *' '@(udp|quic)' '* ]]; then protocol=udp; fi
            # A stream can have a range, such as 5000-5010.
            for ((port = ${ports%-*}; port <= ${ports#*-}; port++)); do
                echo "$i $protocol $port ${address/#\*/0.0.0.0} $parameters"
            done
        done <<<"${server_listens[i]:-80}"
    done
}

# Compares each socket of our servers with those of the team's servers on the same port.
refuse_nginx_conflicts() {
    local sockets on_same_port index protocol port address parameters
    sockets=$(list_nginx_sockets)
    while read -r index protocol port address parameters; do
        if [[ ! $port ]] || ! is_our_nginx_file "${server_files[index]}"; then continue; fi
        on_same_port=$(grep -E "^[0-9]+ $protocol $port " <<<"$sockets")
        compare_nginx_socket "$index" "$port" "$address" " $parameters " <<<"$on_same_port"
    done <<<"$sockets"
}

# Usage: compare_nginx_socket INDEX PORT ADDRESS PARAMETERS, with the sockets on this port as standard input.
compare_nginx_socket() {
    local our_index=$1 port=$2 our_address=$3 our_parameters=$4
    local index address parameters file our_addresses name first_index='' first_file='' has_default='' has_ssl=''
    local file_with_address=''
    mapfile -t our_addresses < <(list_ip_addresses "$our_address")
    while read -r index _ _ address parameters; do
        file=${server_files[index]}
        if is_our_nginx_file "$file"; then continue; fi
        if [[ $our_address == 0.0.0.0 && $address == :: && $parameters == *ipv6only=off* ]]; then
            fail "$file has port $port for IPv4 too, through ipv6only=off. Nothing was changed.
Give it a \`listen\` for each family and restart nginx, or choose another port with $(name_port_keys)."
        fi
        do_addresses_overlap "$address" "${our_addresses[@]}" || continue
        if [[ ${server_contexts[our_index]}/${server_contexts[index]} != http/http ]]; then
            fail "$file already has port $port. Nothing was changed. Remove it there, or choose another port with \
$(name_port_keys). A site can share its port with other sites, but a listener can't."
        elif [[ $address == "$(find_site_address)" ]]; then
            fail "$file listens on $address:$port, so it gets all requests for this address. Nothing was changed.
Remove the address from its \`listen\`, or choose another port with site.listen."
        elif [[ $address != "$our_address" ]]; then
            file_with_address=$file
            continue
        elif [[ " $parameters " == *' proxy_protocol '* ]]; then
            fail "$file makes all callers of port $port use the PROXY protocol. Nothing was changed.
Choose another port with site.listen."
        fi
        for name in ${server_names[our_index]}; do
            [[ ${server_names[index]} != *" $name "* ]] ||
                fail "$file already serves $name on port $port. Nothing was changed. Remove it there, or change \
site.server_name. To keep some of its locations, move them to a file in site.include.$(explain_redirect "$port")"
        done
        first_index=${first_index:-$index}
        first_file=${first_file:-$file}
        if [[ " $parameters " == *' ssl '* ]]; then has_ssl=1; fi
        if [[ " $parameters " == *' default'?(_server)' '* ]]; then has_default=$file; fi
    done
    # Linux lets a new socket have all addresses only after the old one is closed, and a reload closes none.
    if [[ $file_with_address && ! $first_file ]]; then
        fail "$file_with_address has port $port on one address, so nginx can't open it on all in a reload. Nothing was \
changed. Remove the address from its \`listen\` and restart nginx, or choose another port with site.listen."
    fi
    [[ $first_file ]] || return 0

    if [[ $has_ssl && $our_parameters != *' ssl '* ]]; then
        fail "$first_file uses port $port with TLS. Nothing was changed. Set site.ssl_certificate, or site.listen."
    elif [[ ! $has_ssl && $our_parameters == *' ssl '* ]]; then
        fail "$first_file uses port $port without TLS, and would break. Nothing was changed. Change site.listen."
    elif [[ $our_parameters == *' default_server '* ]]; then
        [[ ! $has_default ]] || fail "$has_default is already the default site of port $port. Nothing was changed.
Remove that site, or use site.server_name instead of default_server."
        # Without default_server, the first site is the default. Callers may have no other way to reach it.
        [[ ${server_names[first_index]} != *(' '|' _'|' localhost') ]] ||
            fail "$first_file has no name, so our default site would get its requests on port $port. Nothing was \
changed. Give that site a server_name, remove it, or use site.server_name instead of default_server."
    elif [[ ! $has_default ]] && ((our_index < first_index)); then
        fail "our site would replace $first_file as the default site of port $port. Nothing was changed.
nginx reads our file first, so add default_server to the \`listen $port\` of that site."
    fi
}

# Prints how to do without the port, if a site only has it for its redirect to HTTPS.
explain_redirect() {
    local port=$1
    [[ $port == 80 && ${conf[site]-} && ${conf[site]} != *' 80 '* ]] || return 0
    echo ' Our site uses port 80 only to redirect its name to HTTPS. Without server_name, it does not.'
}

# Prints the address at which this machine reaches its sites: the host's own if the machine has it, or else loopback.
find_site_address() {
    local address loopback=127.0.0.1
    if [[ ${conf[address]} == *:* ]]; then loopback=::1; fi
    while read -r address; do
        # A site listens on IPv6 only if the inventory has an IPv6 address, and not a name, for its host.
        if [[ $address == 127.* || ($address == *:* && $loopback != ::1) ]]; then continue; fi
        if [[ $(ip -o addr show to "$address") ]]; then
            echo "$address"
            return
        fi
    done < <(list_ip_addresses "${conf[address]}")
    echo $loopback
}

# Usage: request_site_status SCHEME PORT NAME
# Asks for Consul's leader through a site, and prints the HTTP status. Prints nothing if another site answers, or none.
request_site_status() {
    local scheme=$1 port=$2 name=$3 address request answer client
    address=$(find_site_address)
    if [[ $scheme == https ]]; then
        if [[ $address == *:* ]]; then address=[$address]; fi
        client=(openssl s_client -quiet -connect "$address:$port" -servername "$name")
    else
        # shellcheck disable=SC2016 # The other shell expands its arguments.
        client=("$BASH" --norc -c 'exec 4<>"/dev/tcp/$0/$1" && cat >&4 && cat <&4' "$address" "$port")
    fi
    printf -v request 'GET /consulgen/leader HTTP/1.0\r\nHost: %s\r\n\r\n' "$name"
    answer=$(printf %s "$request" | timeout 15 "${client[@]}" | tr -d '\0') || true
    if [[ $answer == *$'\nX-Consulgen-Site: '* && $answer =~ ^HTTP/[0-9.]+\ ([0-9]+) ]]; then
        echo "${BASH_REMATCH[1]}"
    fi
} 2>/dev/null

# Prints why a site doesn't work. Prints nothing if Consul answers through each of them.
describe_site_failure() {
    local scheme port name status
    while read -r scheme port name; do
        status=$(request_site_status "$scheme" "$port" "$name")
        if [[ ! $status ]]; then
            echo "our site doesn't answer at $scheme://$name:$port. nginx is stopped, or another site gets the request."
        # Only nginx answers with these codes. An agent that waits for its first certificate doesn't listen yet.
        elif [[ $status == 50[24] ]] && is_listening; then
            echo "the site $name can't reach Consul, and answers with $status." \
                "$(tail -n 200 $NGINX_ERROR_LOG | grep -F /consulgen/leader | tail -n 1)"
        fi
    done <<<"${conf[site]}"
} 2>/dev/null

do_sites_work() {
    [[ ! $(describe_site_failure) ]]
}

# Notes drift if an installed site doesn't work, although its files are right.
compare_sites() {
    local failure
    [[ ${conf[site]-} && $process && ! ${changed_files[*]} && ! ${stale_units[nginx.service]-} ]] || return 0
    failure=$(describe_site_failure)
    [[ $failure ]] || return 0
    if [[ $role == load_balancer ]]; then
        add_drift "${failure%%$'\n'*}" reload
    else
        add_drift "${failure%%$'\n'*}"
        stale_units[nginx.service]=1
    fi
}
