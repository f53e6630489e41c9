# shellcheck shell=bash source=readme-common.sh
# A team starts each host with the two commands that the README shows for one, as docs/deploy/copy.md says. With
# CHANGES=1, the README's commands for a change then take over.
. "${BASH_SOURCE[0]%/*}/readme-common.sh"

print_copy() { # DIRECTORY: the README's commands, for this host
    print_step 'Use your own tools' 1 |
        sed "s,/${first##*/}/,/${1##*/}/,; s,@$(read_setting "$first" address)\b,@$(read_setting "$1" address),"
}

copy() { bash -c "$(print_copy "$1")" </dev/null; } # DIRECTORY

has_leader() { on_host "$1" "curl -fsm 5 $(read_setting "$1" api)/v1/status/leader" | grep -q :; } # DIRECTORY

reboot_all() {
    local machine machines
    title 'all machines reboot'
    machines=$(find "$LAB/run" -name '*.pid' ! -name bastion.pid -printf '%f\n' | sed 's/.pid$//')
    for machine in $machines; do stop "$machine"; done
    for machine in $machines; do boot "$machine"; done
    for machine in $machines; do wait_for "$machine"; done
    WITHIN=180 eventually is_complete
    eventually resolves consul "${servers[@]}"
}

title 'a copy and setup.sh start each host'
if [[ $(print_copy "$first") == *export/* ]]; then
    succeeds consulgen secrets inventory.yml --new-cluster
    succeeds consulgen export inventory.yml -o export --new-cluster
fi
# Another tool, which follows the host's umask, has made the directories.
tar -C "$(print_copy "${agents[-1]}" | grep -oP '\S+/rootfs/')" -c . |
    on_host "${agents[-1]}" 'tar -C / -x --no-same-owner --no-same-permissions --skip-old-files'
for host in "${agents[@]}"; do succeeds copy "$host"; done
if [[ $balancer ]]; then
    fails 'nginx does not read our file' copy "$balancer"
    add_include "$(grep -oP 'include \S+;' "$output")"
    for host in $(list_hosts load_balancer); do succeeds copy "$host"; done
    on_host "$balancer" "ss -Hltnp 'sport = :$(read_setting "$balancer" listens | head -n 1)' | grep -q nginx"
    has_only_our_kernel_settings
fi
if compgen -G 'output/*/cluster' >/dev/null || is_external; then
    # A client that has started before the servers had a leader joins later. Until then, `apply` would restart it.
    for host in "${agents[@]}"; do WITHIN=90 eventually has_leader "$host"; done
    if grep -q '^initial_token_key' "$first/install.conf"; then fails 'consulgen apply' verify; fi
    processes=$(list_agent_processes)
    succeeds follow_step Change 1
    succeeds consulgen export inventory.yml -o export
    [[ $(list_agent_processes) == "$processes" ]]
fi
eventually is_complete
eventually resolves consul "${servers[@]}"
for host in "${hosts[@]}"; do
    [[ $(on_host "$host" 'stat -c "%a %U" / /etc /usr | sort -u; readlink /lib') == $'755 root\nusr/lib' ]]
done
has_no_management_token

title 'a second copy restarts nothing, and setup.sh refuses an argument'
processes=$(list_agent_processes)
for host in "${hosts[@]}"; do succeeds copy "$host"; done
[[ $(list_agent_processes) == "$processes" ]]
[[ $(on_host "$first" 'sh -s is-new 2>/dev/null; echo $?' <"$first/setup.sh") == 2 ]]

# A reboot empties /tmp, and `apply` then reports the lost data.
[[ $data_dir == /tmp/* ]] || reboot_all

title 'status and apply accept the hosts'
processes=$(list_agent_processes)
eventually consulgen status inventory.yml
succeeds consulgen apply inventory.yml --yes
never_says 'restarted|Pending'
[[ $(list_agent_processes) == "$processes" ]]
if ! is_external; then
    succeeds consulgen apply inventory.yml --check
    on_host "$first" '! ls /var/lib/consulgen | grep -e originals -e before'
fi

if [[ ${CHANGES-} ]]; then
    # shellcheck source=readme-changes.sh
    . "${BASH_SOURCE[0]%/*}/readme-changes.sh"
fi

if [[ $balancer ]]; then
    title 'ping asks a load balancer'
    succeeds consulgen export inventory.yml -o export
    tar -C export -c "${balancer##*/}" | on_host "$balancer" tar -x
    succeeds on_host "$balancer" "${balancer##*/}/install.sh ping"
    fails "doesn't listen" on_host "$balancer" "systemctl stop nginx && ${balancer##*/}/install.sh ping"
fi

if [[ $(read_setting "$first" service_manager) == systemd ]]; then
    restart="! systemctl restart $unit && systemctl status $unit || :"
else
    restart="supervisorctl stop $unit; timeout 3 supervisorctl start $unit; supervisorctl tail $unit"
fi
if [[ -e $first/secrets.json ]]; then
    title 'an agent does not start without its secrets'
    on_host "$first" "mv $config_dir/secrets.json /root && { $restart; }" &>"$output"
    says "$config_dir/secrets.json"
    on_host "$first" "! pgrep -f '^[^ ]*consul agent -config-dir=$config_dir'"
    on_host "$first" "mv /root/secrets.json $config_dir"
fi

if [[ $data_dir == /tmp/* ]]; then # There, Consul creates a missing directory itself.
    reboot_all
else
    title 'an agent does not start on a missing disk, also after setup.sh and a reboot'
    on_host "$first" "mv $data_dir /root/disk"
    fails 'Mount its disk' on_host "$first" sh <"$first/setup.sh"
    stop "${first##*/}"
    start "${first##*/}"
    on_host "$first" "$restart" &>"$output"
    sleep 3
    on_host "$first" "! ls -d $data_dir 2>/dev/null && ! curl -s $(read_setting "$first" api)/v1/status/leader"
    on_host "$first" "mv /root/disk $data_dir && { $restart; }" &>"$output"
    WITHIN=180 eventually is_complete
fi
