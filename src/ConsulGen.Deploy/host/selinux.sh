# Lets a load balancer or a site use Consul's ports, which SELinux denies to nginx and HAProxy by default.
#
# Globals read: conf (install.conf), root (the path prefix of an image)

# Prints the commands that still have to run: one for each boolean that is off, and one for each port without our label.
list_selinux_commands() {
    local name protocol port labels
    selinuxenabled 2>/dev/null || return 0
    for name in ${conf[selinux_boolean]}; do
        if [[ $(getsebool "$name" 2>&1) != *'> on' ]]; then echo "setsebool -P $name on"; fi
    done
    [[ ${conf[selinux_port]-} ]] || return 0
    # A line looks like "http_port_t  tcp  80, 443". A port with another label needs -m (modify) instead of -a (add).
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

# With the mode "check", notes each required command as a problem. With "apply", runs it.
# A command that the script can't or shouldn't run is reported as a manual step.
configure_selinux() {
    local mode=$1
    local words
    [[ ${conf[selinux_boolean]-} && ! $root ]] || return 0
    while read -ra words; do
        # `semanage port -m` replaces the label of another service's port, which could break that service.
        if [[ ${words[2]} == -m ]] || ! hash "${words[0]}" 2>/dev/null; then
            if [[ $mode == check ]]; then report_each manual "For SELinux, run \`${words[*]}\`."; fi
        elif [[ $mode == check ]]; then
            add_problem "SELinux needs \`${words[*]}\`"
        elif ! "${words[@]}" &>/dev/null; then
            report_each manual "For SELinux, run \`${words[*]}\`."
        fi
    done < <(list_selinux_commands)
}
