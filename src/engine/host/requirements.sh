# Checks that the machine has the programs and packages that the host needs, before anything changes.
# Each list_ function prints one line for each missing thing. The line continues the sentence "HOST lacks ...".
#
# Globals read: conf (install.conf), root (the path prefix of an image), binary, has_service_manager, node,
#   service_manager, subcommand, version

# PROGRAM OLDEST_VERSION OPTION_FOR_ITS_VERSION. The table in docs/reference/hosts.md has the reasons.
readonly OLDEST_VERSIONS='firewall-cmd 0.9 --version
haproxy 2.2 -v
nginx 1.15.7 -v
systemctl 231 --version'

# Ends the script if something is missing. For the subcommand check, that is a difference and not an error.
check_requirements() {
    local missing
    missing=$(list_missing_requirements)
    [[ $missing ]] || return 0
    [[ $subcommand == check ]] || fail "lacks ${missing//$'\n'/$'\n'$node: lacks }"
    report_each lacks "$missing" "$node: lacks "
    report_summary 'not compared'
    exit $EXIT_DIFFERS
}

list_missing_requirements() {
    list_missing_programs
    [[ $subcommand == check || $subcommand == apply ]] || return 0
    if [[ ! $has_service_manager && ! $root && ! ${conf[pool]-} ]]; then
        echo "a running ${service_manager/#@(nginx|haproxy)/systemd}. Start it, or set consul.service_manager."
    fi
    list_old_programs
    list_missing_units
    list_wrong_os_family
    list_missing_team_paths
    list_missing_team_groups
    list_missing_for_selinux
    list_wrong_envoy_version
    if [[ ${conf[install]-} == external && ! $root && ! -e $binary ]]; then
        echo "$binary. Install Consul $version, because the inventory has consul.install: external."
    fi
}

list_missing_programs() {
    local program package uid
    local -A packages=([diff]=diffutils [find]=findutils [flock]=util-linux [grep]=grep [sed]=sed [tar]=tar)
    for program in cat chmod chown cksum cp cut id install ln mkdir mktemp mv od readlink realpath rm rmdir sha256sum \
        sleep sort stat sync tail tee timeout tr uniq; do
        packages[$program]=coreutils
    done
    if [[ ! $root ]]; then
        packages+=([getent]='libc-bin or glibc-common' [ip]='iproute2 or iproute' [ss]='iproute2 or iproute'
            [setpriv]=util-linux)
        while read -r program package; do
            if [[ $program ]]; then packages[$program]=$package; fi
        done <<<"${conf[program]-}"
    fi
    if [[ ${conf[user]-root} != root && $EUID == 0 && -f $root/etc/passwd ]]; then packages[setpriv]=util-linux; fi
    # useradd and groupadd are required only while the agent's user doesn't exist, which gives the ID 0.
    if [[ ${conf[user]-root} != root && $EUID == 0 && -f $root/etc/passwd ]] && ! hash useradd groupadd; then
        read_account_id passwd "${conf[user]}" uid
        if [[ $uid == 0 ]]; then
            packages+=([useradd]='passwd or shadow-utils' [groupadd]='passwd or shadow-utils')
        fi
    fi
    for program in "${!packages[@]}"; do
        hash "$program" || echo "$program. Install the package ${packages[$program]}."
    done
} 2>/dev/null

# A missing program has its own line, and firewall-cmd prints no version while its daemon is stopped.
list_old_programs() {
    local program oldest flag
    [[ ! $root ]] || return 0
    while read -r program oldest flag; do
        [[ $'\n'${conf[program]-} == *$'\n'"$program "* ]] || continue
        # Only the streams of a load balancer need that nginx.
        [[ $program != nginx || $service_manager == nginx ]] || continue
        [[ $("$program" "$flag" 2>&1) =~ (^|[\ /])([0-9]+(\.[0-9]+)*) ]] || continue
        if is_older_version "${BASH_REMATCH[2]}" "$oldest"; then
            echo "$program $oldest or later. Update its package."
        fi
    done <<<"$OLDEST_VERSIONS"
} 2>/dev/null

# Lists the units of other packages, such as a DNS resolver. Debian's dnsmasq-base has the program, but no unit.
list_missing_units() {
    local name kind
    [[ $has_service_manager ]] || return 0
    while read -r name kind; do
        if [[ $kind == shared ]] && hash "${name%.service}" && ! systemctl cat "$name" >/dev/null; then
            echo "$name. Install the package ${name%.service}."
        fi
    done <<<"${conf[extra_unit]-}"
} 2>/dev/null

# Lists the files and directories that the inventory names, and that the team provides.
list_missing_team_paths() {
    local key path
    [[ ! $root ]] || return 0
    while read -r key path; do
        if [[ $path && ! -e $path ]]; then echo "$path, which $key names. ConsulGen doesn't create it."; fi
    done <<<"${conf[team_path]-}"
}

list_missing_team_groups() {
    local key group
    [[ ! $root ]] || return 0
    while read -r key group; do
        if [[ $group ]] && ! getent group -- "$group" >/dev/null; then
            echo "the group $group, which $key names. ConsulGen doesn't create it."
        fi
    done <<<"${conf[team_group]-}"
}

# The paths of some files differ between Debian and Red Hat. An unknown distribution passes.
list_wrong_os_family() {
    # `id` matches the start of a line such as ID=debian or ID_LIKE="rhel fedora".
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

# The agent sends no configuration to an Envoy that is too old, and `consul connect envoy` refuses one that is too new.
list_wrong_envoy_version() {
    local oldest newest output
    [[ ${conf[envoy]-} && ! $root ]] && hash envoy 2>/dev/null || return 0
    read -r oldest newest <<<"${conf[envoy]}"
    output=$(timeout 60 envoy --version 2>&1) || true
    # In "version: HASH/1.33.2/Clean/RELEASE", the groups are 1.33.2 and the minor version, 33.
    if [[ ! $output =~ /(1\.([0-9]+)\.[0-9]+) ]]; then
        echo "an Envoy that runs. \`envoy --version\` says: ${output//$'\n'/}"
    elif ((BASH_REMATCH[2] < oldest || BASH_REMATCH[2] > newest)); then
        echo "Envoy 1.$oldest to 1.$newest for Consul $version. Replace Envoy ${BASH_REMATCH[1]}."
    fi
}
