# shellcheck shell=bash source=common.sh
# ROUNDS random changes with random faults, while a client writes. SEED repeats their order.
# A run may fail, but if it succeeds, the promise holds. Once the fault is gone, a run must succeed.
. "${BASH_SOURCE[0]%/*}/common.sh"

toggle() { # PATTERN SED-EXPRESSION: deletes the line that matches, or else adds it
    if grep -q "$1" "$INVENTORY"; then edit "/$1/d"; else edit "$2"; fi
}

list_servers() { grep -o 'server[0-9]\+' "$INVENTORY"; }

pick() { picked=${*:RANDOM % $# + 1:1}; } # WORD...

change_reload() { edit "s/rack: [a-z0-9]*/rack: r$round/"; }
change_restart() { toggle disable_coordinates 's/^agent:/&\n  disable_coordinates: true/'; }
change_service() { toggle 'api: { port' 's/^        web: .*/&\n        api: { port: 81 }/'; }
change_client() { toggle web3: '/^        web1:/i\        web3: { address: 10.0.1.3 }'; }
change_entry() { toggle 'name: db' 's/^config_entries:/&\n  - { kind: service-defaults, name: db, protocol: tcp }/'; }
change_gossip_key() { replace_secret gossip.key; }
change_certificate() { replace_secret hosts/dc1/web2-key.pem; }
change_token() { replace_secret dc1.web2.agent; }

replace_secret() { rotate --rotate "$1" && rotate --drop-previous "$1"; } # NAME

change_server() {
    pick "${servers[@]}"
    edit "s/$picked: .*/server$((round + 10)): { address: 10.0.0.$((round + 10)) }/"
}

# Each sets `heal`. Those with a delay strike during the run.
fault_none() { :; }
fault_server_off() { crash "$victim" && heal="start $victim"; }
fault_client_off() { crash web2 && heal='start web2'; }
fault_server_stopped() { on "$victim" systemctl stop consul; }
fault_data_lost() { on "$victim" 'systemctl stop consul && rm -rf /opt/consul/*'; }
fault_unplugged_later() { (sleep "$delay" && unplug "$victim" && sleep 15 && plug "$victim") & }
fault_rebooted_later() { (sleep "$delay" && crash "$victim" && start "$victim") & }
fault_run_killed() { (sleep "$delay" && pkill -KILL -f 'ansible-playbook -i' || :) & }

fault_raft_blocked() {
    on "$victim" 'ip rule add ipproto tcp sport 8300 prohibit && ip rule add ipproto tcp dport 8300 prohibit'
    heal="on $victim ip rule delete ipproto tcp sport 8300 prohibit; ip rule delete ipproto tcp dport 8300 prohibit"
}

RANDOM=${SEED:-1}
change 'first start'
start_writer web1
for ((round = 1; round <= ${ROUNDS:-40}; round++)); do
    mapfile -t servers < <(list_servers)
    pick "${servers[@]}" && victim=$picked delay=$((RANDOM % 15 + 2)) heal=''
    pick reload reload service service client client entry entry gossip_key certificate token restart server
    kind=$picked
    pick none server_off client_off server_stopped data_lost raft_blocked {unplugged,rebooted}_later run_killed
    fault=$picked
    title "$round: $kind, $fault, $victim"
    "change_$kind"
    prepare
    "fault_$fault"
    is_green=''
    if apply --prune-all --timeout 25 &>"$output"; then is_green=1; fi
    never_says Traceback
    if [[ $fault == *_later || $fault == run_killed ]]; then
        wait $!
        is_green='' # The fault can have come after the run's last check.
    fi
    # A machine that was off while it was removed stays off.
    mapfile -t gone < <(sed -n 's/.*secrets and data of \([a-z0-9, ]*\) stay on .*/\1/p' "$output" |
        grep -oE '\w+' || :)
    for host in "${gone[@]}"; do
        if [[ -e $LAB/run/$host.pid ]]; then crash "$host"; fi
    done
    if [[ $is_green ]]; then check_promise; else grep -m 1 '^Error' "$output" | cut -c 1-150 || :; fi
    if [[ $heal && " ${gone[*]} " != *" $victim "* ]] || [[ $fault == client_off ]]; then $heal; fi
    if [[ ! $is_green ]]; then succeeds deploy --prune-all; fi
    for host in "${servers[@]}"; do
        if [[ -e $LAB/run/$host.pid ]] && ! grep -q "$host:" "$INVENTORY"; then crash "$host"; fi
    done
done
check_writes web1
