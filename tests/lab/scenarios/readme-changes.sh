# shellcheck shell=bash source=readme-common.sh disable=SC2154 # readme-common.sh sets the variables.
# A part of readme.sh and readme-copy.sh: the usual changes of a cluster, with the README's commands. With RESTARTS=1,
# also changes that restart agents, or fail.

mv inventory.yml base.yml
name=$(basename output/*)
datacenter=$(read_setting "$first" datacenter)

write_inventory() { printf '%s\n' 'extends: base.yml' "name: $name" "$@" >inventory.yml; } # LINE...

deploy_change() { succeeds follow_step Change 1; }

run_playbook() { # [OPTION...]: with a team's own names for the machines, and a user with sudo
    local ip
    sed -n 's/^address=//p' "$described"/hosts/*/*/install.conf | sort -u | while read -r ip; do
        echo "machine-${ip//[.:]/-}.example.org ansible_host=$ip ansible_user=deploy"
    done >"$HOME/machines.ini"
    ansible-playbook -i "$HOME/machines.ini" export/install.yml "$@" </dev/null
}

title 'a new service and another log level restart nothing'
processes=$(list_agent_processes)
service='port: 81'
# Some examples have only the management token, so their services must name it.
if [[ $(read_setting "$first" agent_token) == management.token ]]; then
    service+=", token: { secret: $(read_setting "$first" secret | grep -v gossip) }"
fi
settings=("services: { shop: { $service } }" 'agent: { log_level: warn }')
write_inventory "${settings[@]}"
succeeds bash -c "$(print_section Change | grep -oP '\Qconsulgen plan\E[^`]+')"
says shop
deploy_change
eventually resolves shop "${agents[@]}"
[[ $(list_agent_processes) == "$processes" ]]

title 'a new client'
address=$(read_setting "$first" address) address=${address%.*}.250
write_inventory "${settings[@]}" \
    "datacenters: { $datacenter: { clients: { hosts: { added: { address: $address } } } } }"
add_host added "$address" "${agents[-1]}/rootfs" # With these files, the machine answers the checks of services.
if [[ $(read_setting "$first" service_manager) == supervisor ]]; then on added 'systemctl enable --now supervisor'; fi
mkdir -p "$HOME/added"
printf '%s\n' "address=$address" "$(grep -E '^(binary|version)=' "$first/install.conf")" >"$HOME/added/install.conf"
agents+=("$HOME/added")
install_consul "${agents[-1]}"
deploy_change
eventually is_complete
eventually resolves shop "${agents[@]}"

title 'a removed client'
if is_external; then host=added address=$address succeeds follow_step Change 2; fi
write_inventory "${settings[@]}"
unset 'agents[-1]'
deploy_change
on added '! pgrep -f "^[^ ]*consul agent"'
eventually is_complete
eventually resolves shop "${agents[@]}"
eventually resolves consul "${servers[@]}"

if is_external; then
    title "a second run changes nothing, with the team's own Ansible inventory"
    succeeds run_playbook
    never_says 'changed=[1-9]'
    on_host "$first" '! ls -d /tmp/tmp.* 2>/dev/null'
fi

if [[ ${RESTARTS-} ]]; then
    title 'a removed service, a setting that restarts, and a log file'
    restarting='disable_coordinates: true, log_file: "/var/log/consul-${node_name}/consul.log"'
    write_inventory "agent: { $restarting }"
    processes=$(list_agent_processes)
    if ! is_external; then
        deploy_change
    elif ((${#servers[@]} < 3)); then
        fails consulgen_force_restart=true follow_step Change 1
        [[ $(list_agent_processes) == "$processes" ]]
        succeeds run_playbook -e consulgen_force_restart=true
    else
        succeeds answer y consulgen apply inventory.yml
        succeeds consulgen export inventory.yml -o export
        succeeds run_playbook --check --diff
        says 'consul needs a restart' '+disable_coordinates'
        [[ $(list_agent_processes) == "$processes" ]]
        on_host "${servers[-1]}" "systemctl stop $unit"
        fails "${servers[-1]##*/} is down" run_playbook
        on_host "${servers[-1]}" "systemctl start $unit"
        eventually is_complete
        succeeds run_playbook
    fi
    eventually resolves shop
    for host in "${agents[@]}"; do on_host "$host" "grep -rq . /var/log/consul-${host##*/}"; done
fi

if [[ ${RESTARTS-} ]] && is_external; then
    title 'after a rollback and a repair of the host, the playbook tries again'
    client=${agents[${#servers[@]}]}
    on_host "$client" 'systemd-run --quiet --unit other python3 -m http.server 8653'
    write_inventory "agent: { $restarting }" \
        "datacenters: { $datacenter: { clients: { agent: { ports: { dns: 8653 } } } } }"
    fails consulgen_retry=true follow_step Change 1
    on_host "${agents[-1]}" "! grep -rq 8653 $config_dir"
    on_host "$client" 'systemctl stop other'
    fails 'has failed before' run_playbook
    succeeds run_playbook -e consulgen_retry=true
    on_host "${agents[-1]}" "grep -rq 8653 $config_dir"
    eventually is_complete
fi
