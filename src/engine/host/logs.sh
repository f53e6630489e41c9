# Reads the log of the service (Consul or a load balancer), and finds the line that explains a failure.
#
# Globals read: conf (install.conf), proxy_error, service, sysctl_error

# The subcommand log.
run_log() {
    local log
    use_installed_service_or_exit
    log=$(control_service log 300) || true
    report_each without_udp "$(list_members_without_udp "$log")" 'no answer over UDP from '
    report_summary "$(describe_log "$log" | sed -n 1p)"
}

# Prints what the systemd unit has logged in the last seconds.
read_unit_log() {
    local seconds=$1
    if [[ $(systemctl show -p StandardOutput --value "$service") != @(null|file*|append*|truncate*) ]]; then
        journalctl -u "$service" --since "-${seconds}s" -o cat --no-pager
        return
    fi
    # The unit's output doesn't go to the journal, but the agent may log to syslog or a file. Skip systemd's own lines.
    journalctl -q "_SYSTEMD_UNIT=$service.service" --since "-${seconds}s" -o cat --no-pager
    if [[ ${conf[log_file]-} == /* ]]; then read_log_file "$seconds"; fi
}

# Prints the entries of the last seconds from the agent's `log_file`.
read_log_file() {
    local seconds=$1
    local name=${conf[log_file]##*/} file newest='' now since line is_recent=''
    name=${name:-consul}
    # Consul rotates NAME.log as NAME-TIMESTAMP.log, so find the newest of these files.
    for file in "${conf[log_file]%/*}/${name%.*}"*; do
        # This matches NAME[-DIGITS][.EXTENSION], such as consul-1700000000.log.
        [[ ${file##*/} == "${name%.*}"?(-+([0-9]))?(.+([^.])) ]] || continue
        if [[ -f $file && $file -nt $newest ]]; then newest=$file; fi
    done
    [[ $newest ]] || return 0
    # Each entry starts with the local time in ISO format, which can be compared as text.
    printf -v now '%(%s)T' -1
    printf -v since '%(%FT%T)T' $((now - seconds))
    while IFS= read -r line; do
        if [[ $line =~ [0-9-]{10}T[0-9:]{8} && ! ${BASH_REMATCH[0]} < $since ]]; then
            is_recent=1
        fi
        if [[ $is_recent ]]; then printf '%s\n' "$line"; fi
    done < <(as_agent_user / tail -n 500 "$newest")
}

# After SIGHUP, Consul says only in its log that it rejects the new files, and goes on with the old ones.
read_last_reload_error() {
    control_service log 600 2>/dev/null | grep 'Reload config failed' | tail -n 1 || true
}

# Prints the line of the log that best explains a failure, and then the last lines.
describe_log() {
    local log=$1 pattern cause lines
    local join_error_lines='s/\n  (error=|\| ?(\\t)?)/ /g' # Consul continues a long error in indented lines.
    local join_bullets='s/\n\s*\* / * /g'
    local unindent_entries='s/(^|\n) {4}([0-9])/\1\2/g' # Old versions indent each entry, like their banner.
    # Noise is each entry below the level WARN, Consul's banner, and each empty line.
    local noise='\[(INFO|DEBUG|TRACE)\]|^==> (Starting|Consul agent|Log data)|^ {4}|^ *$'
    # The most specific pattern comes first. The very last line is usually systemd's, which names no cause.
    local cause_patterns=(
        'Error starting|Reload config failed|^==> |^panic|\[emerg\]|Failed at step'
        '\[(ERROR|ERR|ALERT)\]'
        '[Ee]rror'
        '.'
    )
    lines=$(sed -zE -e "$join_error_lines" -e "$join_bullets" -e "$unindent_entries" <<<"$log") || true
    lines=$(grep -vE "$noise" <<<"$lines") || true
    for pattern in "${cause_patterns[@]}"; do
        cause=$(grep -E "$pattern" <<<"$lines" | tail -n 1) || true
        if [[ $cause ]]; then break; fi
    done
    printf '%s\nIts log:\n%s\n' "${cause:-Its log is empty.}" "$(tail -n 20 <<<"$lines")"
}

# Prints why a systemd unit has failed during this run.
describe_unit_failure() {
    local name=$1
    if [[ $name == nginx.service && $proxy_error ]]; then
        echo "$name failed: $proxy_error"
        return
    elif [[ $name == systemd-sysctl.service ]]; then
        echo "the kernel rejects a setting: $sysctl_error"
        return
    fi
    echo "$name failed: $(describe_log "$(journalctl -u "$name" --since "-$((SECONDS + 2))s" -o cat --no-pager)")"
}
