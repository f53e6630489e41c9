# shellcheck shell=bash source=common.sh
# A team follows the README of a committed bundle, for any inventory. Its commands run as printed, on hosts that have
# only Consul's binary and Debian's packages. With TOOL=ansible, the playbook of `export` replaces its loop.
# CHANGE_WITH=playbook or apply then makes the usual changes with that tool.
. "${BASH_SOURCE[0]%/*}/common.sh"

print_section() { awk -v title="## $1" '/^## / { is_in = $0 == title } is_in' output/*/README.md; } # TITLE

print_step() { guide=<(print_section "$1") print_block "$2" "$3"; } # TITLE LANGUAGE NUMBER

read_setting() { sed -n "s/^$2=//p" "$1/install.conf"; } # DIRECTORY KEY, in the lab's vendored bundle

# shellcheck disable=SC2029 # The caller quotes the command.
on_host() { ssh "root@$(read_setting "$1" address)" "${@:2}"; } # DIRECTORY COMMAND

list_agent_processes() { for host in "${agents[@]}"; do on_host "$host" 'pgrep -f "^[^ ]*consul agent"'; done; }

verify() { bash -c "$(print_step Verify sh 1)" </dev/null; }

is_complete() { verify &>"$output" && [[ $(grep -cE ' alive +(server|client) ' "$output") == "${#agents[@]}" ]]; }

has_leader() { on_host "$1" "curl -fsm 5 $(read_setting "$1" api)/v1/status/leader" | grep -q :; } # DIRECTORY

answers_dns() { # Without a token for DNS, the agent denies that it knows the name.
    local status=NOERROR security
    security=$(read_setting "$first" security_setting)
    if [[ $security == *'default_policy deny'* && $security != *tokens.@(dns|default)* ]]; then status=NXDOMAIN; fi
    on_host "$first" dig @127.0.0.1 -p 8600 consul.service.consul | grep "status: $status"
}

run_playbook() { # [OPTION...]: with a team's own names for the machines, and a user with sudo
    local address
    sed -n 's/^address=//p' "$described"/hosts/*/*/install.conf | sort -u | while read -r address; do
        echo "machine-${address//[.:]/-}.example.org ansible_host=$address ansible_user=deploy"
    done >"$HOME/machines.ini"
    ansible-playbook -i "$HOME/machines.ini" export/install.yml "$@" </dev/null
}

install_consul() { # DIRECTORY
    on_host "$1" "install -D /dev/stdin $(read_setting "$1" binary)" <"$HOME/consul/$(read_setting "$1" version)/consul"
}

reboot_all() {
    local machine machines
    title 'all machines reboot'
    machines=$(find "$LAB/run" -name '*.pid' ! -name bastion.pid -printf '%f\n' | sed 's/.pid$//')
    for machine in $machines; do stop "$machine"; done
    for machine in $machines; do boot "$machine"; done
    for machine in $machines; do wait_for "$machine"; done
    WITHIN=180 eventually is_complete
    eventually answers_dns
}

follow_step() { # COMMANDS
    local host
    if [[ $1 == *rsync* && ${TOOL-} == ansible ]]; then
        [[ -d export ]] || succeeds consulgen export inventory.yml -o export
        succeeds run_playbook
    elif [[ $1 == 'consulgen apply'* ]]; then
        # A client that has started before the servers joins 30 s later. Until then, `apply` would restart it.
        for host in "${agents[@]}"; do WITHIN=90 eventually has_leader "$host"; done
        if grep -q '^initial_token_key' "$first/install.conf"; then fails 'consulgen apply' verify; fi
        processes=$(list_agent_processes)
        succeeds answer y bash -c "$1"
        [[ $(list_agent_processes) == "$processes" ]]
    else
        succeeds bash -e -c "$1" </dev/null
    fi
}

described=$(find_vendored_bundle)

title 'a checkout that only its owner can read'
mkdir "$HOME/repository" && cd "$HOME/repository"
grep -vFx 'deploy: { vendor: true }' "$INVENTORY" >inventory.yml
succeeds consulgen build inventory.yml
git init -q && git add -A && git -c user.name=lab -c user.email=lab@example.org commit -qm 'Add the cluster'
(umask 077 && git clone -q . ../checkout) && cd ../checkout
chown -R 4242:4242 output
hosts=("$described"/hosts/*/*) agents=()
for host in "${hosts[@]}"; do
    [[ $(read_setting "$host" binary) ]] || continue
    agents+=("$host")
    install_consul "$host"
done
# The directory of the first server
first=$(grep -lx role=server "$described"/hosts/*/*/install.conf | sed -n '1s,/install.conf,,p')
unit=$(read_setting "$first" unit) config_dir=$(read_setting "$first" config_dir)
data_dir=$(read_setting "$first" data_dir)

title 'the steps of the README'
grep -qs '^source=' "$described"/hosts/*/*/install.conf || [[ $(print_section Deploy) != *$'\nconsulgen '* ]]
for ((number = 1; ; number++)); do
    step=$(print_step Deploy sh $number)
    [[ $step ]] || break
    if [[ $step == *rsync* ]]; then loop=$step; fi
    follow_step "$step"
done
eventually is_complete
eventually answers_dns
for host in "${hosts[@]}"; do
    [[ $(on_host "$host" 'stat -c "%a %U" / /etc /usr | sort -u; readlink /lib') == $'755 root\nusr/lib' ]]
    on_host "$host" '! find /etc /opt /data -name "initial-management*" 2>/dev/null | grep .'
done
[[ ! -d export || ! $(find export -name '*management.*') || ! $(read_setting "$first" initial_token_key) ]]

title 'a second copy skips all hosts, and setup.sh can be repeated'
processes=$(list_agent_processes)
fails 'Skipped hosts that are set up' bash -c "$loop" </dev/null
for host in "${hosts[@]}"; do
    says " ${host##*/}"
    on_host "$host" sh <"$host/setup.sh"
done
[[ $(list_agent_processes) == "$processes" ]]

if [[ ${CHANGE_WITH-} ]]; then
    # shellcheck source=readme-changes.sh
    . "${BASH_SOURCE[0]%/*}/readme-changes.sh"
fi
# A reboot empties /tmp, and `apply` then reports the lost data.
[[ $data_dir == /tmp/* ]] || reboot_all

title 'status and apply accept the hosts'
processes=$(list_agent_processes)
eventually consulgen status inventory.yml
succeeds consulgen apply inventory.yml --yes
never_says 'restarted|Pending'
[[ $(list_agent_processes) == "$processes" ]]
if ! grep -qs 'hosts: external' ./*.yml; then
    succeeds consulgen apply inventory.yml --check
    on_host "$first" '! ls /var/lib/consulgen | grep -e originals -e before'
fi

if balancer=$(grep -lx role=load_balancer "$described"/hosts/*/*/install.conf | head -n 1); then
    title 'ping asks a load balancer'
    balancer=${balancer%/*}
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
    on_host "$first" sh <"$first/setup.sh" &>"$output" || :
    stop "${first##*/}"
    start "${first##*/}"
    on_host "$first" "$restart" &>"$output"
    sleep 3
    on_host "$first" "! ls -d $data_dir 2>/dev/null && ! curl -s $(read_setting "$first" api)/v1/status/leader"
    on_host "$first" "mv /root/disk $data_dir && { $restart; }" &>"$output"
    WITHIN=180 eventually is_complete
fi
