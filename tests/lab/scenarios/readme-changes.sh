# shellcheck shell=bash source=common.sh disable=SC2154 # readme.sh sets the variables.
# A part of readme.sh: the usual changes of a cluster that a copy has started, with the playbook or with `apply`.

mv inventory.yml base.yml
name=$(basename output/*)
servers=$(grep -lx role=server "$described"/hosts/*/*/install.conf | wc -l)
datacenter=$(read_setting "$first" datacenter)
# Otherwise, the `apply` that writes the tokens would leave nothing for the playbook to do.
[[ $CHANGE_WITH == apply || ! -d output/$name/cluster ]] || grep -q 'hosts: external' base.yml

write_inventory() { # LINE...
    printf '%s\n' 'extends: base.yml' "name: $name" "$@" >inventory.yml
    succeeds consulgen build inventory.yml
}

deploy_change() { # [OPTION OF the playbook...]
    if [[ $CHANGE_WITH == apply || -d output/$name/cluster ]]; then
        succeeds consulgen apply inventory.yml --yes --prune-all --accept unknown-inventory
        never_says 'was lost'
    fi
    [[ $CHANGE_WITH == playbook ]] || return 0
    succeeds consulgen export inventory.yml -o export
    succeeds run_playbook "$@"
}

list_services() { # Not through DNS, for which some examples have no token.
    local url header
    url=$(read_setting "$first" api)/v1/catalog/services
    header="X-Consul-Token: $(cat "secrets/$name/management.token" 2>/dev/null || :)"
    on_host "$first" "curl -fsS -H @- $url" <<<"$header"
}
has_service() { [[ $(list_services) == *"\"$1\""* ]]; } # NAME
lacks_service() { has_service consul && ! has_service "$1"; }

title 'a new service and another log level restart nothing'
processes=$(list_agent_processes)
service='port: 81'
# Some examples have only the management token, so their services must name it.
if [[ $(read_setting "$first" agent_token) == management.token ]]; then
    service+=", token: { secret: $(read_setting "$first" secret | grep -v gossip) }"
fi
write_inventory "services: { added: { $service } }" 'agent: { log_level: warn }'
if [[ $CHANGE_WITH == playbook ]]; then
    succeeds consulgen export inventory.yml -o export
    succeeds run_playbook --check --diff
    says 'would be reloaded'
    on_host "$first" "! grep -rq added $config_dir"
fi
deploy_change
eventually has_service added
[[ $(list_agent_processes) == "$processes" ]]

title 'a removed service, a setting that restarts, and a log file'
settings='agent: { disable_coordinates: true, log_file: "/var/log/consul-${node_name}/consul.log" }'
write_inventory "$settings"
if [[ $CHANGE_WITH == playbook ]] && ((servers < 3)); then
    succeeds consulgen export inventory.yml -o export
    fails consulgen_force_restart=true run_playbook
    [[ $(list_agent_processes) == "$processes" ]]
    deploy_change -e consulgen_force_restart=true
else
    deploy_change
fi
eventually lacks_service added
for host in "${agents[@]}"; do on_host "$host" "grep -rq . /var/log/consul-${host##*/}"; done

title 'a new client'
address=$(read_setting "$first" address) address=${address%.*}.250
write_inventory "$settings" "datacenters: { $datacenter: { clients: { hosts: { added: { address: $address } } } } }"
add_host added "$address" "${agents[-1]}/rootfs" # With these files, the machine answers the checks of services.
if [[ $(read_setting "$first" service_manager) == supervisor ]]; then on added 'systemctl enable --now supervisor'; fi
mkdir "$described/hosts/$datacenter/added"
printf '%s\n' "address=$address" "$(grep -E '^(binary|version)=' "$first/install.conf")" \
    >"$described/hosts/$datacenter/added/install.conf"
agents+=("$described/hosts/$datacenter/added")
install_consul "${agents[-1]}"
deploy_change
eventually is_complete

if [[ $CHANGE_WITH == playbook ]]; then
    title 'a second run changes nothing'
    succeeds run_playbook
    never_says 'changed=[1-9]'
    on_host "$first" '! ls -d /tmp/ansible.* 2>/dev/null'
fi
