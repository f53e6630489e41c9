# The subcommands that `consulgen restart` uses: drain, undrain, restart, halt and reboot. They change no files.
#
# Globals read: host_dir (the files to install), process (PID:START_TIME of the running service), role, service,
#   write_error

# Runs `consul maint` with these options. The engine sends the agent's own token, which has the right to do that.
set_node_maintenance() {
    local token answer
    use_installed_service_or_exit
    read_text "$host_dir/agent.token" token
    answer=$(CONSUL_HTTP_TOKEN=$token call_agent 20 maint "$@") ||
        fail "can't change the maintenance mode: ${answer:-the agent has no HTTP API, or gives no answer}"
    report_summary "$answer"
}

run_drain() {
    set_node_maintenance -enable -reason 'consulgen restart'
}

run_undrain() {
    set_node_maintenance -disable
}

# Kills a client, so that it stays in the catalog with its maintenance check. After a graceful leave, it would register
# its services again before that check, and they would get traffic too early.
# A client whose disk can't be written isn't in maintenance mode, so it must leave gracefully.
kill_client_without_leaving() {
    read_process
    if [[ $role == client && $process && ! $write_error ]]; then kill -KILL "${process%:*}"; fi
}

run_restart() {
    use_installed_service_or_exit
    kill_client_without_leaving
    run_start
}

run_halt() {
    use_installed_service_or_exit
    kill_client_without_leaving
    control_service stop &>/dev/null || fail "$service did not stop"
    report_summary halted
}

# If the machine refuses to reboot, the agent starts again.
run_reboot() {
    local command=(reboot) output
    if [[ -d /run/systemd/system ]]; then command=(systemctl reboot); fi
    run_halt
    if ! output=$("${command[@]}" 2>&1); then
        report problem "${command[*]} has failed: ${output//$'\n'/ }"
        run_start
    fi
}
