# --- The checks of an export. A team's own tool has copied it, and no engine has compared it with the cluster. ---

# export.conf, which only an export has. Paths are below host_dir.
#   file=SHA256 PATH              a file without secrets
#   secret=SHA256|unknown PATH    a file with a secret. The checksum leaves out the line feed at its end.
#   valid=FROM UNTIL REFERENCE    the dates of a certificate, such as 2027-01-31T12:00:00Z
#   is_complete=yes               the last line
# turn.sh describes the other keys.
declare -A exported=()
export_checksum='' # of export.conf when the run started. A tool can replace that file at any time.

readonly COPY_AGAIN='Copy the whole export again. Nothing was changed.'

has_input() { # PATH below host_dir. A tool can leave the files of an earlier export there.
    if [[ ${conf[is_export]-} ]]; then
        [[ ${exported[file]}$'\n'${exported[secret]-}$'\n' == *" $1"$'\n'* ]]
    else
        [[ -f $host_dir/$1 ]]
    fi
}

verify_export() {
    local checksum path
    [[ ${exported[is_complete]-} ]] || fail "$host_dir/export.conf is missing or incomplete. $COPY_AGAIN"
    export_checksum=${export_checksum:-$(checksum_of "$host_dir/export.conf")}
    while read -r checksum path; do
        [[ -f $host_dir/$path ]] || fail "$host_dir lacks $path. $COPY_AGAIN"
        require_checksum "$path" "$checksum" <"$host_dir/$path"
    done <<<"${exported[file]}"
    while read -r checksum path; do
        [[ $path ]] || continue
        [[ -f $host_dir/$path ]] || fail "$host_dir lacks $path. $COPY_AGAIN"
        require_checksum "$path" "$checksum" < <(printf %s "$(<"$host_dir/$path")")
        is_private "$host_dir/$path" || fail "other users can read $host_dir/$path. Nothing was changed.
Rotate this host's secrets if they may have, and let your tool do this: chown $EUID $host_dir && chmod 700 $host_dir"
    done <<<"${exported[secret]-}"
}

require_checksum() { # PATH SHA256|unknown, of standard input
    [[ $(sha256sum) == "$2 "* || $2 == unknown ]] ||
        fail "$host_dir/$1 was edited, or belongs to another export. $COPY_AGAIN"
}

is_private() { # FILE: whether its mode, or that of a directory above it, keeps other users out
    local path steps=()
    path=$(realpath "$1")
    while [[ $path ]]; do
        steps+=("$path")
        path=${path%/*}
    done
    [[ $(find "${steps[@]}" -maxdepth 0 '(' -uid "$EUID" -o -uid "${SUDO_UID:-0}" ')' \
        ! -perm /005 '(' ! -perm /050 -o -gid 0 ')') ]]
}

# Each secret has a line `lineage=FINGERPRINT,... REFERENCE` in secrets.conf and in the record. The last fingerprint is
# that of its value, and the others are those of the values that it has replaced.
find_lineage() { # LINES REFERENCE VARIABLE: empty if the lines lack the secret
    local fingerprints name
    printf -v "$3" ''
    while read -r fingerprints name; do
        if [[ $name == "$2" ]]; then printf -v "$3" %s "$fingerprints"; fi
    done <<<"$1"
}

# Two copies of the secrets can each have renewed it. Its key and its CA decide whether they belong together.
is_host_certificate() { [[ $1 == hosts/*.pem && $1 != *-key.pem ]]; } # REFERENCE

refuse_old_secrets() { # as SecretHistory.is_known_to does in the engine
    local new old reference outdated=''
    while read -r new reference; do
        find_lineage "${installed[lineage]-}" "$reference" old
        [[ ${new##*,} != "${old##*,}" ]] || continue
        if [[ $old == "$new",* ]]; then
            outdated+=", $reference"
        elif [[ $new != *"${old##*,}"* ]] && ! is_host_certificate "$reference"; then
            outdated+=", $reference"
        fi
    done <<<"${packed[lineage]-}"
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
    done <<<"${exported[valid]-}"
}

is_older_version() { # VERSION OTHER
    [[ ${1%+*} != "${2%+*}" ]] && printf '%s\n' "${1%+*}" "${2%+*}" | sort -CV
}

refuse_downgrade() {
    if has_raft_data "$old_data_dir" && is_older_version "$version" "${installed[version]:-$version}"; then
        fail "this export would downgrade the server from Consul ${installed[version]} to $version. Nothing was changed.
Export the latest inventory. To downgrade on purpose, add --force."
    fi
}

read_own_token() { CONSUL_HTTP_TOKEN=$1 ask_agent 20 acl token read -self; } # TOKEN

# With a rejected token, the agent stays alive, and the catalog keeps the last health of its services.
refuse_rejected_tokens() {
    local reference path old new
    [[ $process ]] || return 0
    while read -r reference path; do
        [[ $reference == tokens.json#* && $reference != "${conf[recovery_token]-}" ]] || continue
        find_lineage "${installed[lineage]-}" "$reference" old
        find_lineage "${packed[lineage]}" "$reference" new
        [[ $old != "$new" && ($old || $reference == "${conf[agent_token]-}") ]] || continue
        [[ $(read_own_token "$(<"$host_dir/$path")") == *'response code: 403'* ]] || continue
        # Servers that have started empty reject all tokens.
        read_own_token "$(find_agent_token)" >/dev/null || return 0
        fail "Consul rejects this export's token ${reference#*#}. Nothing was changed.
If the token is new, run 'consulgen apply' first. Otherwise, fetch the latest secrets, and export again."
    done <<<"${conf[source]-}"
}

# Each new leader creates the management token of its files again, also one that has leaked and was deleted.
refuse_retired_management_token() {
    [[ $process ]] && has_input management.token || return 0
    [[ $(read_own_token "$(<"$host_dir/management.token")") == *'response code: 403'* ]] || return 0
    read_own_token "$(find_agent_token)" >/dev/null || return 0
    fail "Consul rejects this export's management token. Nothing was changed.
Fetch the latest secrets, and export again without --new-cluster."
}

refuse_harmful_export() {
    [[ ${conf[is_export]-} && ! ${option[force]-} ]] || return 0
    refuse_old_secrets
    refuse_invalid_certificates
    refuse_downgrade
    refuse_rejected_tokens
    refuse_retired_management_token
}

# A tool runs install.sh again and again, and each attempt would restart the service twice.
note_failed_export() { # CAUSE
    if [[ ${conf[is_export]-} && ${installed[node]-} && -e $undo && ${changed[*]}${removed[*]} ]]; then
        printf '%s\n' "export=$export_checksum" "cause=$(hide_secrets "${1%%$'\n'*}")" >"$state_dir/$unit.failed"
    fi
}

refuse_failed_export() {
    local -A failed=()
    [[ ${conf[is_export]-} && ! ${option[force]-} ]] || return 0
    read_settings "$state_dir/$unit.failed" failed
    if [[ ${failed[export]-} == "$export_checksum" ]]; then
        fail "this export has failed before, and was rolled back: ${failed[cause]-}
Fix the inventory, and export again. To try the same files again, add --force."
    fi
}
