# The subcommands check and apply. Both compare the host with install.conf and report the differences.
# apply then makes the changes, unless they need a restart or reload that it may not do now.
#
# Globals read: conf (install.conf), obstacle (why the host must wait), option (the command line),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), changed_checks, changed_files,
#   data_dir, has_service_manager, interrupts_proxy, old_record_file, problems, removed_files, required_action, role

planned_action='' # what this run does with the service: start, reload, restart, or nothing
pending_action='' # what the service needs, but this run may not do. The host then keeps its old files.
interruption=''   # how the change can interrupt services: restart, proxy or reload, which safety.sh explains
has_differences=''
foreign_paths=() # files that ConsulGen didn't write, but that Consul or systemd merges with ours

# Exits with EXIT_DIFFERS if the host differs from install.conf, or needs a repair by hand.
run_check() {
    local is_preview=1 manual_repairs=''
    read_and_report_current_service
    refuse_harmful_export
    check_directories
    plan_and_validate_change
    report_differences "$is_preview"
    prove_or_report_backup "$is_preview"
    if [[ ${foreign_paths[*]} ]]; then
        manual_repairs=$(list_security_overrides "${foreign_paths[@]}")
    fi
    if [[ ! $has_differences && ! $manual_repairs && ${conf[dns_forward]-} ]]; then
        manual_repairs=$(list_dns_failure && list_docker_dns_failure)
    fi
    report_each broken "$manual_repairs"
    if [[ ${option[porcelain]-} ]]; then
        report_registrations
        report_default_tokens
    fi
    report_blocked_gossip
    report_each fence "$(list_fenced_addresses)" 'fenced off from '
    if [[ $has_differences ]]; then
        report_actions "$planned_action" "$pending_action" "$is_preview"
        exit $EXIT_DIFFERS
    elif [[ $manual_repairs ]]; then
        report_summary 'needs a repair by hand'
        exit $EXIT_DIFFERS
    fi
    report_summary 'nothing to do'
}

# Exits with EXIT_PENDING if the change has to wait. An export's renewed certificates can be installed even then.
run_apply() {
    local is_preview=''
    read_and_report_current_service
    refuse_harmful_export
    check_directories
    create_user
    plan_and_validate_change
    if [[ $has_differences ]]; then refuse_failed_export; fi
    if restarts_only_when_safe; then postpone_unless_safe; fi
    if [[ ${option[restart-in-turn]-} ]]; then postpone_unless_others_have_quorum; fi
    if [[ $pending_action ]]; then
        report_pending_change
        install_only_renewed_certificates
        exit $EXIT_PENDING
    fi
    # A tool can have replaced the export while this run waited for a lock or rolled back.
    if [[ $has_differences && ${conf[is_export]-} ]]; then verify_export; fi
    report_differences "$is_preview"
    if [[ $has_differences ]]; then apply_changes "$planned_action"; fi
    release_lock_if_held
    require_working_proxies
    if [[ ${conf[pool]-} ]]; then enable_extra_units_in_image; fi
    prove_or_report_backup "$is_preview"
    if [[ $has_differences ]]; then
        report_actions "$planned_action" '' "$is_preview"
    else
        report_summary 'nothing to do'
    fi
}

# Compares the host, sets the globals at the top of this file, and tests the new files.
plan_and_validate_change() {
    local path
    compare_host
    # Consul rewrites its keyring during a rotation, but doesn't sync it to the disk.
    if [[ $data_dir && $data_dir/serf/local.keyring -nt $old_record_file ]]; then
        sync_agent_data "$data_dir"
    fi
    read_foreign_files foreign_paths
    for path in "${foreign_paths[@]}"; do
        report foreign "$path"
    done

    if [[ $process && $required_action != none ]]; then
        planned_action=$required_action
    elif [[ ! $process && $has_service_manager ]]; then
        planned_action=start
    fi
    if [[ ${changed_files[*]} || ${removed_files[*]} || ${problems[*]} || $planned_action ]]; then
        has_differences=1
    fi
    # A server keeps its old files until it may restart. Otherwise, a crash would start it with untested files.
    local may_restart=${option[restart]-}${option[restart-when-safe]-}${option[restart-in-turn]-}
    if [[ $planned_action == restart && $role == server && ! $may_restart ]]; then
        pending_action=restart
        planned_action=''
    fi
    if [[ $has_differences && ! $root ]]; then
        refuse_flushed_firewalld
        validate_firewall
        if restarts_dnsmasq; then refuse_dnsmasq_conflict; fi
        validate_proxy
        validate_ca
        validate_configuration
    fi
}

# For --restart-when-safe: if the change can interrupt something, takes the restart lock, or else sets pending_action.
postpone_unless_safe() {
    # If the service is stopped, there is nothing to interrupt.
    [[ $process ]] || return 0
    if [[ $planned_action ]]; then compare_checks; fi
    if [[ $planned_action == restart ]]; then
        interruption=restart
    elif [[ $interrupts_proxy ]]; then
        interruption=proxy
    elif ((${#changed_checks[@]} > 0)); then
        interruption=reload
    else
        return 0
    fi
    if may_begin_change $interruption; then return 0; fi
    pending_action=restart
    if [[ $interruption == reload ]]; then pending_action=reload; fi
    local down=''
    if [[ $role == server && $interruption == restart ]]; then down=$(describe_down_servers); fi
    warn "a $pending_action isn't safe now: $obstacle.$down Try again later. To $pending_action anyway, use --restart."
    release_lock_if_held
}

report_pending_change() {
    local is_preview=1
    report_differences "$is_preview"
    prove_or_report_backup "$is_preview"
    report_actions '' "$pending_action" "$is_preview"
}
