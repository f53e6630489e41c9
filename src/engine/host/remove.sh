# The subcommand remove: stops the service, removes all that the record lists, and moves Consul's data aside.
#
# Globals read: conf (install.conf), installed (the record of the last run), option (the command line),
#   root (the path prefix of an image), failed_unit, has_service_manager, node, old_data_dir, service_manager, state_dir

run_remove() {
    refuse_removal_of_copy
    use_installed_service_or_exit
    refuse_harmful_removal
    if [[ ${option[dry-run]-} ]]; then
        if [[ ${option[porcelain]-} ]]; then
            report_registrations
            report_own_addresses
        fi
        report_summary 'would be removed'
    else
        remove_host
        [[ ! $failed_unit ]] || fail "it is removed, but $(describe_unit_failure "$failed_unit")"
        report_summary removed
    fi
}

# Without a record, the run would report "not installed", although the agent of a copy runs on.
refuse_removal_of_copy() {
    [[ ! ${installed[node]-}${option[porcelain]-} && -e $state_dir/$unit.started ]] || return 0
    fail "only setup.sh has set up this host. Nothing was changed.
Stop and disable its units, and delete the files that $state_dir/$unit.copied lists."
}

# dnsmasq may not start again without our file.
refuse_harmful_removal() {
    local path removed_files=()
    [[ $has_service_manager && ${installed[extra_unit]-} == *'dnsmasq.service shared'* ]] || return 0
    while read -r _ path; do
        if ! is_shared_with_other_host "$path"; then removed_files+=("$path"); fi
    done <<<"${installed[file]}"
    refuse_dnsmasq_conflict
}

remove_host() {
    local path other_records
    stop_and_disable_service
    remove_fences_except
    stop_dedicated_units "${installed[extra_unit]-}"
    unload_firewall installed
    while read -r _ path; do
        if [[ $path ]]; then remove_file_and_restore_original "$path"; fi
    done <<<"${installed[file]-}"
    remove_empty_directories "${installed[parent]-}"
    restart_shared_units "$(list_units installed)" || true # run_remove reports that, once all else is removed.
    if [[ $has_service_manager ]]; then
        unload_old_service
        reload_systemd
    fi
    if [[ ${installed[backup_metric]-} ]]; then rm -f "$root${installed[backup_metric]}"; fi
    move_data_aside
    delete_old_unit_state
    # The binaries stay if the machine has another host, or if the engine is about to install one (is_reused).
    other_records=("$state_dir"/*.state)
    if [[ ! ${other_records[*]} && ! ${conf[is_reused]-} ]]; then remove_machine_wide_files; fi
    sync_paths "$state_dir" "$old_data_dir" /etc/systemd/system/*.wants
}

# Moves Consul's data to DATA_DIR.removed-XXXXXX, so that no agent starts with it, and deletes the agent's own secrets.
# A server's Raft data stays, with the tokens and CA keys in it, because it can be the last copy. So do the
# definitions that applications have registered.
move_data_aside() {
    local aside
    [[ $old_data_dir ]] || return 0
    [[ -e $root$old_data_dir/serf || -e $root$old_data_dir/raft ]] || return 0
    aside=$(mktemp -d "$root$old_data_dir.removed-XXXXXX")
    move_data "$old_data_dir" "${aside#"$root"}"
    # These files contain the gossip key and tokens.
    rm -rf "$aside"/{serf/*.keyring,acl-tokens.json,auto-config.json}
    delete_registration_tokens "$aside"
    report data_moved "${aside#"$root"}" "$node: its data is in ${aside#"$root"}"
}

# Removes the binaries that the engine has copied and listed in the file "programs", and the engine's own state.
# Snapshots stay, because they can be the last copy of the data.
remove_machine_wide_files() {
    local programs=() path link=$root${installed[binary]}
    if [[ -e $state_dir/programs ]]; then mapfile -t programs <"$state_dir/programs"; fi
    rm -f -- "${programs[@]/#/$root}" "$state_dir"/{programs,*.lock,*.deployment}
    # Remove the link to the binary if its target is gone.
    if [[ -L $link && ! -e $link ]]; then rm -f "$link"; fi
    # Restore each remaining original whose path is free.
    while IFS= read -r path; do
        if [[ ! -e $root$path ]]; then remove_file_and_restore_original "$path"; fi
    done < <(find "$state_dir/originals" ! -type d -printf '/%P\n' 2>/dev/null)
}
