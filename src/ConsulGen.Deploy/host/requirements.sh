# --- What the machine must provide. Each list_ function prints a line for everything that is missing. ---

list_missing_programs() {
    local program package uid
    local -A packages=([diff]=diffutils [find]=findutils [flock]=util-linux [grep]=grep [sed]=sed [tar]=tar)
    for program in cat chmod chown cksum cp cut install ln mkdir mktemp mv od readlink realpath rm rmdir sha256sum \
        sleep sort stat sync tail tee timeout tr uniq; do
        packages[$program]=coreutils
    done
    if [[ ! $root ]]; then
        packages+=([getent]='libc-bin or glibc-common' [ip]='iproute2 or iproute' [ss]='iproute2 or iproute'
            [setpriv]=util-linux)
    fi
    if [[ ! $root ]]; then
        while read -r program package; do
            if [[ $program ]]; then packages[$program]=$package; fi
        done <<<"${conf[program]-}"
    fi
    if [[ ${conf[user]-root} != root && $EUID == 0 && -f $root/etc/passwd ]] && ! hash useradd groupadd; then
        find_id passwd "${conf[user]}" uid
        if [[ $uid == 0 ]]; then packages+=([useradd]='passwd or shadow-utils' [groupadd]='passwd or shadow-utils'); fi
    fi
    for program in "${!packages[@]}"; do
        hash "$program" || echo "$program. Install the package ${packages[$program]}."
    done
} 2>/dev/null

list_missing_units() { # Debian's dnsmasq-base has the program, but no unit.
    local name kind
    [[ $has_service_manager ]] || return 0
    while read -r name kind; do
        if [[ $kind == shared ]] && hash "${name%.service}" && ! systemctl cat "$name" >/dev/null; then
            echo "$name. Install the package ${name%.service}."
        fi
    done <<<"${conf[extra_unit]-}"
} 2>/dev/null

list_wrong_family() {
    local text family id=$'\nID(_LIKE)?=[^\n]*'
    [[ ${conf[os_family]-} ]] || return 0
    read_text "$root/etc/os-release" text
    if [[ $'\n'$text =~ $id(rhel|fedora|centos) ]]; then
        family=redhat
    elif [[ $'\n'$text =~ $id(debian|ubuntu) ]]; then
        family=debian
    fi
    if [[ ${family-${conf[os_family]}} != "${conf[os_family]}" ]]; then
        echo "the layout of ${conf[os_family]}. Set \`os_family: $family\` for this host in the inventory."
    fi
}

list_missing_nginx_parts() { # only before the first installation, because it starts programs
    local include=${conf[nginx_include]-} config directory
    [[ $include && ! $root && ! -e $include && ! -e $host_dir/rootfs/etc/nginx/nginx.conf ]] || return 0
    config=$(nginx -T 2>/dev/null) || return 0
    directory=${include%/*}
    if ! grep -qE "^[^#]*include[^;]*(${directory##*/}|stream\.d)/" <<<"$config"; then
        echo "an include of $include in nginx.conf. Add \`include $directory/*.conf;\` at its top, or set os_family."
    elif [[ $config != *ngx_stream_module* && "$(nginx -V 2>&1) " != *'--with-stream '* ]]; then
        echo "nginx's stream module. Install the package libnginx-mod-stream or nginx-mod-stream."
    fi
}

list_wrong_envoy() { # The agent sends an older one no configuration, and `consul connect envoy` refuses a newer one.
    local oldest newest output
    [[ ${conf[envoy]-} && ! $root ]] && hash envoy 2>/dev/null || return 0
    read -r oldest newest <<<"${conf[envoy]}"
    output=$(timeout 60 envoy --version 2>&1) || true
    if [[ ! $output =~ /(1\.([0-9]+)\.[0-9]+) ]]; then
        echo "an Envoy that runs. \`envoy --version\` says: ${output//$'\n'/}"
    elif ((BASH_REMATCH[2] < oldest || BASH_REMATCH[2] > newest)); then
        echo "Envoy 1.$oldest to 1.$newest for Consul $version. Replace Envoy ${BASH_REMATCH[1]}."
    fi
}

list_missing() {
    list_missing_programs
    [[ $subcommand == check || $subcommand == apply ]] || return 0
    if [[ ! $has_service_manager && ! $root && ! ${conf[pool]-} ]]; then
        echo "a running ${service_manager/#@(nginx|haproxy)/systemd}. Start it, or set consul.service_manager."
    fi
    list_missing_units
    list_wrong_family
    list_missing_nginx_parts
    list_wrong_envoy
    if [[ ${conf[install]-} == external && ! $root && ! -e $binary ]]; then
        echo "$binary. Install Consul $version, because the inventory has consul.install: external."
    fi
}

check_requirements() { # before anything changes
    local missing
    missing=$(list_missing)
    [[ $missing ]] || return 0
    [[ $subcommand == check ]] || fail "lacks ${missing//$'\n'/$'\n'$node: lacks }"
    report_each lacks "$missing" "$node: lacks "
    report_summary 'not compared'
    exit 3
}

# --- SELinux: a confined proxy may not use Consul's ports by default ---

list_selinux_commands() { # that are still required
    local name protocol port labels
    selinuxenabled 2>/dev/null || return 0
    for name in ${conf[selinux_boolean]}; do
        if [[ $(getsebool "$name" 2>&1) != *'> on' ]]; then echo "setsebool -P $name on"; fi
    done
    [[ ${conf[selinux_port]-} ]] || return 0
    labels=$(semanage port -l 2>/dev/null) || true
    while read -r protocol port; do
        if grep -qE "^http_port_t +$protocol .* $port(,|\$)" <<<"$labels"; then
            continue
        elif grep -qE " $protocol .* $port(,|\$)" <<<"$labels"; then
            echo "semanage port -m -t http_port_t -p $protocol $port"
        else
            echo "semanage port -a -t http_port_t -p $protocol $port"
        fi
    done <<<"${conf[selinux_port]}"
}

configure_selinux() { # check|apply
    local words
    [[ ${conf[selinux_boolean]-} && ! $root ]] || return 0
    while read -ra words; do
        # A port that has a label belongs to another service, which a new label could break.
        if [[ ${words[2]} == -m ]] || ! hash "${words[0]}" 2>/dev/null; then
            if [[ $1 == check ]]; then report_each manual "For SELinux, run \`${words[*]}\`."; fi
        elif [[ $1 == check ]]; then
            add_problem "SELinux needs \`${words[*]}\`"
        elif ! "${words[@]}" &>/dev/null; then
            report_each manual "For SELinux, run \`${words[*]}\`."
        fi
    done < <(list_selinux_commands)
}
