# The subcommands that `consulgen restart` uses: drain, undrain, restart, halt, reboot and heartbeats. They change no
# installed files.
#
# Globals read: host_dir (the files to install), process (PID:START_TIME of the running service), old_data_dir, role,
#   service, service_manager, write_error

readonly REBOOT_DROP_IN=zz-consulgen-reboot.conf # It sorts last, so that it overrides all other drop-ins.
readonly REBOOT_DROP_IN_SECONDS=120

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

# Prepares the service for the machine's shutdown.
# An agent under systemd keeps running, so that the units with After=consul.service can deregister when they stop.
run_halt() {
    use_installed_service_or_exit
    if [[ $service_manager != systemd || $write_error ]]; then
        kill_client_without_leaving
        control_service stop &>/dev/null || fail "$service did not stop"
    elif [[ $role == client ]]; then
        kill_client_at_shutdown
    fi
    report_summary 'is ready for a reboot'
}

# Lets systemd do what kill_client_without_leaving does. The boot removes the drop-in, or else a timer does.
# A shutdown stops that timer, however long the other units take.
kill_client_at_shutdown() {
    local drop_in=/run/systemd/system/$service.service.d/$REBOOT_DROP_IN timer=$service-reboot-expiry
    systemctl stop "$timer.timer" || true # An earlier attempt can have left one.
    systemd-run --quiet --collect --unit="$timer" --on-active=$REBOOT_DROP_IN_SECONDS --timer-property=AccuracySec=1 \
        sh -c "rm -f '$drop_in' && systemctl daemon-reload" || fail "can't start the timer $timer"
    install -d -m 755 "${drop_in%/*}"
    printf '%s\n' '[Service]' 'ExecStop=' 'KillSignal=SIGKILL' >"$drop_in"
    chmod 644 "$drop_in"
    systemctl daemon-reload
}

# If the machine refuses to reboot, this undoes run_halt. It also removes the drop-ins of the machine's other agents.
run_reboot() {
    local command=(reboot) output drop_ins
    if [[ -d /run/systemd/system ]]; then command=(systemctl reboot); fi
    run_halt
    if output=$("${command[@]}" 2>&1); then return 0; fi
    report problem "${command[*]} has failed: ${output//$'\n'/ }"
    drop_ins=(/run/systemd/system/*.service.d/"$REBOOT_DROP_IN")
    if [[ ${drop_ins[*]} ]]; then
        rm -f "${drop_ins[@]}"
        systemctl daemon-reload
    fi
    read_process
    if [[ ! $process ]]; then run_start; fi
}

# Reports each heartbeat that hasn't expired as JSON. hosts/registrations.py explains its fields.
# The agent saves each heartbeat with the time at which it expires (persistCheckState in agent/agent.go), so reading
# them needs no token.
run_heartbeats() {
    local path text id expires saved started now is_new
    use_installed_service_or_exit
    started=$(read_process_start)
    now=$(date +%s)
    for path in "$old_data_dir"/checks/state/*; do
        [[ $path != *.tmp ]] || continue
        read_text "$path" text
        [[ $text =~ \"Expires\":([0-9]+) ]] || continue
        expires=${BASH_REMATCH[1]}
        # The agent keeps the file of a check that has got another type.
        ((expires > now)) || continue
        saved=$(stat -c %Y "$path") || continue # The application has just deregistered the check.
        read_json_string CheckID "$text" id
        is_new=false
        # A time in the future is from before the boot: the clock is still wrong.
        if [[ $started ]] && ((saved >= started && saved <= now)); then is_new=true; fi
        report heartbeat "{\"check_id\":$id,\"ttl\":$((expires - saved)),\"is_new\":$is_new}"
    done
    report_summary 'has listed its heartbeats'
}

# Prints the Unix time at which the service has started, to within a second. Prints nothing if it doesn't run.
read_process_start() {
    local name value ticks_per_second=100 # Linux uses this unit in /proc, whatever its timer's frequency is.
    read_process
    [[ $process ]] || return 0
    while read -r name value _; do
        # Both numbers are rounded down, so the sum is a second too early on average.
        if [[ $name == btime ]]; then echo $((value + ${process#*:} / ticks_per_second + 1)); fi
    done </proc/stat
}
