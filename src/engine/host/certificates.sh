# Installs an export's renewed certificates while the rest of the export has to wait. A restart can be unsafe for weeks,
# and the old certificates could expire meanwhile.
#
# install.conf has a line source=REFERENCE rootfs/PATH for each secret file. If the reference of a certificate is
# NAME.pem, that of its key is NAME-key.pem.
#
# Globals read: installed (the record of the last run), process (PID:START_TIME of the running service), changed_files,
#   effect_of, export_conf, old_data_dir, old_record_file, old_service, old_service_manager, secrets_conf, source_of,
#   state_dir, undo_archive, work_dir
# Globals set: attributes_of (the wanted MODE UID GID), conf (install.conf), option (the command line),
#   stale_units (the units to restart), changed_checks, changed_directories, data_dir, has_saved_tokens,
#   interrupts_proxy, removed_files, service, service_manager, wanted_paths

# Installs the certificates and their keys as a change of its own, with a reload. If that fails, the script rolls back.
# Afterwards, the globals describe only that change, so the caller must end the run.
install_only_renewed_certificates() {
    local references path
    # This applies only to an export, on a host that has a record and a running service.
    [[ ${conf[is_export]-} && ${installed[node]-} && $process ]] || return 0
    mapfile -t references < <(list_renewed_references)
    [[ ${references[*]} ]] || return 0
    verify_export # A tool can have replaced the export while this run waited.
    forget_other_changes
    mapfile -t changed_files < <(list_installed_paths "${references[@]}")
    for path in "${changed_files[@]}"; do # The rest of the export may give the agent another group.
        attributes_of[$path]=$(stat -c '%a %u %g' "$path")
    done
    save_undo_archive
    write_changed_files
    activate_new_files reload "$SECONDS"
    record_lineages "${references[@]}"
    rm -f "$undo_archive"
    sync_paths "$state_dir"
    warn "its renewed certificates are installed: ${changed_files[*]}"
}

# Makes the globals describe the host as it is, so that the reload and a rollback touch nothing else.
forget_other_changes() {
    service=$old_service
    service_manager=$old_service_manager
    data_dir=$old_data_dir
    conf[extra_unit]=${installed[extra_unit]-}
    conf[listens]=''
    option[keyring]=keep
    wanted_paths=()
    removed_files=()
    changed_directories=()
    stale_units=()
    changed_checks=()
    has_saved_tokens=''
    interrupts_proxy=''
}

# Prints the reference of each renewed certificate, and that of its key. A CA has no key on the host, so it is skipped.
list_renewed_references() {
    local reference key_reference paths
    while read -r _ _ reference; do
        key_reference=${reference%.pem}-key.pem
        mapfile -t paths < <(list_installed_paths "$reference")
        [[ ${paths[*]} && $(list_installed_paths "$key_reference") ]] || continue
        if contains "${paths[0]}" "${changed_files[@]}" && is_renewal "${paths[0]}"; then
            printf '%s\n' "$reference" "$key_reference"
        fi
    done <<<"${export_conf[valid]-}"
}

# Usage: list_installed_paths REFERENCE...
# Prints the files of these secrets that the host already has, and for which a reload is enough.
list_installed_paths() {
    local reference path
    while read -r reference path; do
        path=${path#rootfs}
        if contains "$reference" "$@" && is_installed_file "$path"; then
            if [[ -f $path && ${effect_of[$path]-} == @(none|reload) ]]; then echo "$path"; fi
        fi
    done <<<"${conf[source]-}"
}

# Succeeds if the new certificate has the names, the purposes and the CA of the installed one. Only such a certificate
# is sure to work with the old configuration.
is_renewal() {
    local path=$1 old new
    local fields=(-subject -issuer -ext 'subjectAltName,extendedKeyUsage,authorityKeyIdentifier')
    if ! hash openssl 2>/dev/null; then
        warn "$path has to wait too. With the package openssl, a renewed certificate is installed at once."
        return 1
    fi
    old=$(openssl x509 -noout "${fields[@]}" -in "$path") || return 1
    new=$(openssl x509 -noout "${fields[@]}" -in "${source_of[$path]}") || return 1
    [[ $old == "$new" ]]
}

# Usage: record_lineages REFERENCE...
# Updates the age of these secrets in the record, so that an older export can't bring the old values back.
record_lineages() {
    local line reference lineage
    while IFS= read -r line; do
        # Copy all lines except "lineage=LINEAGE REFERENCE" for the given references.
        if [[ $line != lineage=* ]] || ! contains "${line#* }" "$@"; then printf '%s\n' "$line"; fi
    done <"$old_record_file" >"$work_dir/record"
    for reference in "$@"; do
        get_lineage "${secrets_conf[lineage]}" "$reference" lineage
        echo "lineage=$lineage $reference" >>"$work_dir/record"
    done
    sync_paths "$work_dir/record"
    mv "$work_dir/record" "$old_record_file"
}
