# Checks the output of `consulgen export` before it is installed. A tool such as Puppet has copied it to the host, so it
# can be incomplete or outdated, and no engine has compared it with the cluster.
#
# Only an export has the file export.conf. A PATH in it is relative to host_dir, and a REFERENCE names a secret in the
# user's secrets directory, such as tokens.json#NAME.
#   file=SHA256 PATH              a file without secrets
#   secret=SHA256|unknown PATH    a file with a secret. The checksum leaves out the line feed at its end.
#   valid=FROM UNTIL REFERENCE    the dates of a certificate, such as 2027-01-31T12:00:00Z
#   is_complete=yes               the last line
# The other keys are for --restart-when-safe:
#   node_name=NAME                the agent's name in Consul
#   lock=KEY, other_lock=KEY      the restart lock of the agent's role, and that of the other role
#   has_lock=yes                  the agent may use these locks, so --restart-in-turn does
#   voters=NUMBER, votes=yes      how many voters the datacenter should have, and whether the agent is one
#   stays_in_catalog=yes          the agent doesn't leave the cluster when it stops
#   service=NAME                  each service of the agent
#   replicated_service=NAME       each of those that the inventory also gives to another host of the datacenter
#   checks=HASH SECONDS [NAME]    the health checks of a service, which health.sh explains
#
# Globals read: conf (install.conf), host_dir (the files to install), installed (the record of the last run),
#   option (the command line), process (PID:START_TIME of the running service), changed_files, export_conf,
#   old_data_dir, removed_files, secrets_conf, state_dir, undo_archive, unit, version

readonly COPY_AGAIN='Copy the whole export again. Nothing was changed.'
readonly TRY_AGAIN='Fix the inventory, and export again. If you have repaired this host instead, add --retry.'

export_checksum='' # the checksum of export.conf at the start of the run. A tool can replace that file at any time.

# Succeeds if host_dir provides this file. An export must list it, because files of an earlier export can be left over.
has_input_file() {
    local path=$1
    if [[ ${conf[is_export]-} ]]; then
        [[ ${export_conf[file]}$'\n'${export_conf[secret]-}$'\n' == *" $path"$'\n'* ]]
    else
        [[ -f $host_dir/$path ]]
    fi
}

# Fails unless each file has the listed checksum, and each secret is private.
# The first call also sets export_checksum.
verify_export() {
    local checksum path
    [[ ${export_conf[is_complete]-} ]] || fail "$host_dir/export.conf is missing or incomplete. $COPY_AGAIN"
    export_checksum=${export_checksum:-$(read_checksum "$host_dir/export.conf")}
    while read -r checksum path; do
        [[ -f $host_dir/$path ]] || fail "$host_dir lacks $path. $COPY_AGAIN"
        require_checksum "$path" "$checksum" <"$host_dir/$path"
    done <<<"${export_conf[file]}"
    while read -r checksum path; do
        [[ $path ]] || continue
        [[ -f $host_dir/$path ]] || fail "$host_dir lacks $path. $COPY_AGAIN"
        require_checksum "$path" "$checksum" < <(printf %s "$(<"$host_dir/$path")")
        is_private "$host_dir/$path" || fail "other users can read $host_dir/$path. Nothing was changed.
Rotate this host's secrets if they may have, and let your tool do this: chown $EUID $host_dir && chmod 700 $host_dir"
    done <<<"${export_conf[secret]-}"
}

# Fails unless standard input has the expected checksum. The path is for the message.
require_checksum() {
    local path=$1 expected=$2
    [[ $(sha256sum) == "$expected "* || $expected == unknown ]] ||
        fail "$host_dir/$path was edited, or belongs to another export. $COPY_AGAIN"
}

# Succeeds if the file, or a directory above it, belongs to the caller and keeps other users out.
is_private() {
    local path path_and_parents=()
    local owned_by_caller=('(' -uid "$EUID" -o -uid "${SUDO_UID:-0}" ')')
    local closed_to_others=('!' -perm /o+rx)
    local closed_to_group=('(' '!' -perm /g+rx -o -gid 0 ')')
    path=$(realpath "$1")
    while [[ $path ]]; do
        path_and_parents+=("$path")
        path=${path%/*}
    done
    [[ $(find "${path_and_parents[@]}" -maxdepth 0 \
        "${owned_by_caller[@]}" "${closed_to_others[@]}" "${closed_to_group[@]}") ]]
}

refuse_harmful_export() {
    [[ ${conf[is_export]-} && ! ${option[force]-} ]] || return 0
    refuse_old_secrets
    refuse_invalid_certificates
    refuse_downgrade
    refuse_missing_disk
    refuse_rejected_tokens
    refuse_retired_management_token
}

# A secret's "lineage" lists the fingerprints of its earlier values, and then that of its current value. secrets.conf
# and the record have a line lineage=FINGERPRINT,... REFERENCE for each secret. Sets the variable to the lineage that
# these lines have for the reference, or empties it.
get_lineage() {
    local lines=$1 reference=$2 variable=$3
    local fingerprints name
    printf -v "$variable" ''
    while read -r fingerprints name; do
        if [[ $name == "$reference" ]]; then printf -v "$variable" %s "$fingerprints"; fi
    done <<<"$lines"
}

is_host_certificate() {
    local reference=$1
    [[ $reference == hosts/*.pem && $reference != *-key.pem ]]
}

# Fails unless each secret of the export is the installed one or a successor of it. The engine has the same rule.
# A host's certificate may be unrelated, because two operators can each renew it. Its key and its CA are still checked.
refuse_old_secrets() {
    local new old reference outdated=''
    while read -r new reference; do
        get_lineage "${installed[lineage]-}" "$reference" old
        # ${new##*,} is the current value: C in the lineage A,B,C. A secret without a recorded lineage always passes.
        [[ ${new##*,} != "${old##*,}" ]] || continue
        if [[ $old == "$new",* ]]; then # The installed value has replaced the export's.
            outdated+=", $reference"
        elif [[ $old == *"${old##*,}",* && $new != "$old",* ]]; then # The export lacks a cancel that the host has.
            outdated+=", $reference"
        elif [[ $new != *"${old##*,}"* ]] && ! is_host_certificate "$reference"; then
            outdated+=", $reference"
        fi
    done <<<"${secrets_conf[lineage]-}"
    [[ ! $outdated ]] || fail "this export has older or unrelated values of ${outdated#, }. Nothing was changed.
Fetch the latest secrets, and export again. If they are lost, or you go back on purpose, add --force."
}

refuse_invalid_certificates() {
    local from until reference now
    TZ=UTC0 printf -v now '%(%FT%TZ)T' -1
    while read -r from until reference; do
        if [[ $reference && $now < $from ]]; then
            fail "$reference isn't valid before $from, and it is $now here. Nothing was changed.
Check the clocks of this host and of the machine that has issued the certificate."
        elif [[ $reference && $now > $until ]]; then
            fail "$reference expired on $until. Nothing was changed. Renew it, and export again."
        fi
    done <<<"${export_conf[valid]-}"
}

refuse_downgrade() {
    if has_raft_data "$old_data_dir" && is_older_version "$version" "${installed[version]:-$version}"; then
        fail "this export would downgrade the server from Consul ${installed[version]} to $version. Nothing was changed.
Export the latest inventory. To downgrade on purpose, add --force."
    fi
}

# The run would create the directory, and the server would start without its data.
refuse_missing_disk() {
    if [[ ${installed[had_data]-} ]] && ! has_raft_data "$old_data_dir" && is_disk_missing; then
        fail "$old_data_dir had this server's data, so its disk may be missing. Nothing was changed.
Mount it. To start the server without its data, add --force."
    fi
}

# Fails if Consul rejects a token that replaces an installed one, or the agent's first token. The agent would stay alive
# with it, but the catalog would keep the last health of its services. The recovery token is unknown to the servers.
refuse_rejected_tokens() {
    local reference path old new
    [[ $process ]] || return 0
    while read -r reference path; do
        [[ $reference == tokens.json#* && $reference != "${conf[recovery_token]-}" ]] || continue
        get_lineage "${installed[lineage]-}" "$reference" old
        get_lineage "${secrets_conf[lineage]}" "$reference" new
        [[ $old != "$new" && ($old || $reference == "${conf[agent_token]-}") ]] || continue
        [[ $(read_token_details "$(<"$host_dir/$path")") == *'response code: 403'* ]] || continue
        # If Consul rejects the installed token too, as after the servers have lost their data, nothing gets worse.
        read_token_details "$(read_installed_agent_token)" >/dev/null || return 0
        fail "Consul rejects this export's token ${reference#*#}. Nothing was changed.
If the token is new, run 'consulgen apply' first. Otherwise, fetch the latest secrets, and export again."
    done <<<"${conf[source]-}"
}

# Each new leader creates the management token that its files name, even if that token has leaked and was deleted.
# So this fails if Consul rejects the export's management token, but accepts the installed agent token.
refuse_retired_management_token() {
    [[ $process ]] && has_input_file management.token || return 0
    [[ $(read_token_details "$(<"$host_dir/management.token")") == *'response code: 403'* ]] || return 0
    read_token_details "$(read_installed_agent_token)" >/dev/null || return 0
    fail "Consul rejects this export's management token. Nothing was changed.
Fetch the latest secrets, and export again without --new-cluster."
}

# Remembers that this export was rolled back. Tools repeat install.sh, and each attempt would restart the service twice.
# Returns false if the export may simply be repeated.
note_failed_export() {
    local cause=$1
    # A first installation has no record (installed[node] is empty), and may always be repeated.
    [[ ${conf[is_export]-} && ${installed[node]-} ]] || return 1
    [[ -e $undo_archive && ${changed_files[*]}${removed_files[*]} ]] || return 1
    cause=$(hide_secrets "${cause%%$'\n'*}")
    printf '%s\n' "export=$export_checksum" "cause=$cause" >"$state_dir/$unit.failed"
}

# Fails if note_failed_export has noted this same export. Its renewed certificates are installed first.
refuse_failed_export() {
    local -A failed=()
    [[ ${conf[is_export]-} && ! ${option[force]-}${option[retry]-} ]] || return 0
    read_settings "$state_dir/$unit.failed" failed
    if [[ ${failed[export]-} == "$export_checksum" ]]; then
        install_only_renewed_certificates
        fail "this export has failed before, and was rolled back: ${failed[cause]-}
$TRY_AGAIN"
    fi
}
