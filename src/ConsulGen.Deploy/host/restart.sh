# --- The subcommands for `consulgen restart` ---

set_maintenance() { # OPTION... of `consul maint`. The agent's own token may do that.
    local token answer
    use_record
    read_text "$host_dir/agent.token" token
    answer=$(CONSUL_HTTP_TOKEN=$token ask_agent 20 maint "$@") ||
        fail "can't change the maintenance mode: ${answer:-the agent has no HTTP API, or gives no answer}"
    report_summary "$answer"
}

run_drain() { set_maintenance -enable -reason 'consulgen restart'; }

run_undrain() { set_maintenance -disable; }

# A client that leaves can register a service again without its maintenance check, and does so when it comes back.
# One that can't write isn't in maintenance, so it must leave.
kill_client() {
    find_process
    if [[ $role == client && $process && ! $write_error ]]; then kill -KILL "${process%:*}"; fi
}

run_restart() {
    use_record
    kill_client
    run_start
}

run_halt() {
    use_record
    kill_client
    control stop &>/dev/null || fail "$service did not stop"
    report_summary halted
}

run_reboot() {
    local command=(reboot) output
    if [[ -d /run/systemd/system ]]; then command=(systemctl reboot); fi
    run_halt
    if ! output=$("${command[@]}" 2>&1); then
        report problem "${command[*]} has failed: ${output//$'\n'/ }"
        run_start
    fi
}
