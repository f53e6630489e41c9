# Makes the host's programs work with SELinux: sets booleans, opens ports to confined programs, and labels files.
# It never changes the type of a port that has one, because that would take the port from another program.
#
# Globals read: conf (install.conf), host_dir (the files to install), root (the path prefix of an image), binary,
#   service_manager, version, work_dir

# The types of ports that the policy gives to no program.
readonly GENERIC_PORT_TYPES=(port_t reserved_port_t hi_reserved_port_t unreserved_port_t ephemeral_port_t)

has_selinux() {
    [[ ! $root ]] && selinuxenabled 2>/dev/null
}

is_selinux_enforcing() {
    has_selinux && [[ $(getenforce 2>/dev/null) != Permissive ]]
}

# Prints what keeps the host from working with SELinux. Each line continues the sentence "HOST lacks ...".
list_missing_for_selinux() {
    local feature mode path
    is_selinux_enforcing || return 0
    if [[ ${conf[selinux_port]-} ]] && ! hash semanage 2>/dev/null; then
        echo 'semanage, which opens ports in SELinux. Install the package policycoreutils-python-utils.'
    fi
    while IFS= read -r feature; do
        if [[ $feature ]]; then echo "a permission of SELinux $feature"; fi
    done <<<"${conf[selinux_denies]-}"
    while read -r mode _ _ _ path; do
        if [[ $mode == 0755 ]] && grep -rqsF --include='*.service' -- "$path" "$host_dir/rootfs"; then
            describe_unlabeled_program "$path" ''
        fi
    done <<<"${conf[file]-}"
    # supervisord isn't confined, so it may run any file.
    [[ $binary && $service_manager == systemd ]] || return 0
    if [[ ${conf[install]} == external ]]; then
        describe_unlabeled_program "$(realpath -m -- "$binary")" ''
    else
        describe_unlabeled_program "$binary-$version" "${binary//./\\.}-[0-9][^/]*"
    fi
}

# Prints a line unless systemd may run the file, with the label that it has or with the one that it will get.
# `pattern` is the regular expression for the advice. If it is empty, the advice names only this file.
describe_unlabeled_program() {
    local path=$1 pattern=${2:-${1//./\\.}}
    local label
    label=$(matchpathcon -n -m file "$path" 2>/dev/null) || return 0
    if is_program_label "$label" || has_program_label "$path"; then return 0; fi
    echo "a label with which SELinux lets systemd run $path. Put consul.binary below /usr/local/bin or /opt, or run:" \
        "semanage fcontext -a -t bin_t ${pattern@Q}"
}

# A label looks like system_u:object_r:bin_t:s0. Files below /opt have the type usr_t.
is_program_label() {
    local label=$1
    [[ $label == *:@(bin_t|usr_t|*_exec_t)?(:*) ]]
}

has_program_label() {
    local path=$1
    is_program_label "$(stat -Lc %C -- "$path" 2>/dev/null)"
}

# Gives each path, and all below it, the label of its place. A file that is moved or renamed keeps its old label.
restore_labels() {
    has_selinux && (($# > 0)) || return 0
    restorecon -R -i -- "$@" 2>/dev/null || true
}

# Labels the binary and the new files. A binary keeps a label that lets it run, because the team may have set that.
label_new_files() {
    has_selinux || return 0
    if [[ $binary && ${conf[install]} != external ]] && ! has_program_label "$binary-$version"; then
        restore_labels "$binary-$version"
    fi
    restore_labels "$@"
}

# Prints the type of a port, which is that of the smallest range with it. `table` is the output of `semanage port -l`,
# whose lines look like "http_cache_port_t  tcp  8080, 10001-10010".
read_port_type() {
    local table=$1 protocol=$2 port=$3
    local type listed_protocol ranges range best_type=port_t best_size=65536
    while read -r type listed_protocol ranges; do
        [[ $listed_protocol == "$protocol" ]] || continue
        for range in ${ranges//,/ }; do
            if ((${range%-*} <= port && port <= ${range#*-} && ${range#*-} - ${range%-*} < best_size)); then
                best_type=$type
                best_size=$((${range#*-} - ${range%-*}))
            fi
        done
    done <<<"$table"
    echo "$best_type"
}

# Prints the changes of the policy that are still to do, one on each line:
#   boolean NAME                               turns a boolean on
#   port TYPE PROTOCOL PORT                    gives a type to a port that has none
#   allow DOMAIN TYPE PROTOCOL PERMISSION      installs a module that allows this
list_selinux_changes() {
    local name table domain permission protocol port wanted_type type
    # A policy that doesn't confine a program lacks its booleans.
    for name in ${conf[selinux_boolean]-}; do
        if [[ $(getsebool "$name" 2>/dev/null) == *'> off' ]]; then echo "boolean $name"; fi
    done
    [[ ${conf[selinux_port]-} ]] && table=$(semanage port -l 2>/dev/null) || return 0
    while read -r domain permission protocol port wanted_type; do
        type=$(read_port_type "$table" "$protocol" "$port")
        if contains "$type" "${GENERIC_PORT_TYPES[@]}"; then
            echo "port $wanted_type $protocol $port"
            type=$wanted_type
        fi
        # The right type is enough only for TCP. Debian's policy lets nginx listen on no UDP port at all.
        if [[ $protocol == tcp && ($type == "$wanted_type" || "$domain $type" == 'httpd_t http_cache_port_t') ]]; then
            continue
        fi
        if [[ $(semodule -l) != *"$(name_selinux_module "$domain" "$type" "$protocol" "$permission")"* ]]; then
            echo "allow $domain $type $protocol $permission"
        fi
    done <<<"${conf[selinux_port]}" | LC_ALL=C sort -u
}

name_selinux_module() {
    local domain=$1 type=$2 protocol=$3 permission=$4
    echo "consulgen_${domain}_${type}_${protocol}_$permission"
}

# Prints the module for a change of the kind `allow`, in SELinux's language CIL.
# Each block is named after its module, because the blocks of all modules share one namespace.
print_selinux_module() {
    local domain=$1 type=$2 protocol=$3 permission=$4
    local name
    name=$(name_selinux_module "$@")
    echo "(optional $name (allow $domain $type (${protocol}_socket ($permission))))"
    # To listen, a program also needs the right to use the machine's addresses.
    if [[ $permission == name_bind ]]; then
        echo "(optional ${name}_node (allow $domain node_t (${protocol}_socket (node_bind))))"
    fi
}

# Makes one change of list_selinux_changes. Each lasts, also after a reboot.
change_selinux_policy() {
    local kind=$1
    local module
    case $kind in
        boolean) setsebool -P "$2" on ;;
        port) semanage port -a -t "$2" -p "$3" "$4" ;;
        allow)
            module=$work_dir/$(name_selinux_module "${@:2}").cil
            print_selinux_module "${@:2}" >"$module"
            # Debian's policy doesn't let semodule read work_dir's files, so this one gets the label of semodule's own.
            chcon --reference=/var/lib/selinux "$module" 2>/dev/null || true
            semodule -i "$module"
            ;;
    esac
}

describe_selinux_change() {
    local kind=$1
    case $kind in
        boolean) echo "the boolean $2" ;;
        port) echo "the type $2 for $3 port $4" ;;
        allow) echo "a module that allows $2 $5 on $4 ports of $3" ;;
    esac
}

compare_selinux() {
    local change
    has_selinux || return 0
    while read -ra change; do
        add_problem "SELinux needs $(describe_selinux_change "${change[@]}")"
    done < <(list_selinux_changes)
}

configure_selinux() {
    local change output
    has_selinux || return 0
    while read -ra change; do
        output=$(change_selinux_policy "${change[@]}" 2>&1 </dev/null) ||
            fail_change "SELinux did not get $(describe_selinux_change "${change[@]}"): $output"
    done < <(list_selinux_changes)
}
