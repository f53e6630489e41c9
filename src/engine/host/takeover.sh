# Takes over a Consul agent that ConsulGen didn't install: finds the service that runs it, decides which of its files
# must go, and archives them. "Old" refers to that agent.
#
# Globals read: conf (install.conf), installed (the record of the last run),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), changed_directories,
#   changed_files, config_dir, data_dir, has_service_manager, is_copy, is_takeover, kind_of, node, old_data_dir,
#   service, service_manager, source_of, state_dir, undo_notes, unit, wanted_paths, work_dir
# Globals set: old_service, old_service_manager, removed_files

# After the rollback of a first installation, notes that our own agent has left the data. A retry is then no takeover.
note_data_of_failed_installation() {
    local directory=${undo_notes[new_data_dir]-}
    [[ ${undo_notes[is_first]-} && $directory && -e $root$directory/serf ]] || return 0
    echo "$directory" >"$state_dir/$unit.attempt"
    sync_paths "$state_dir/$unit.attempt"
}

# Succeeds if that note is about data_dir, and no agent has run there since. Each start adds to Serf's snapshot.
is_data_of_failed_installation() {
    local note=$state_dir/$unit.attempt
    [[ -f $note && $(<"$note") == "$data_dir" && ! $root$data_dir/serf/local.snapshot -nt $note ]]
}

# Prints the ID of the `consul agent` process that has data_dir open, or nothing.
read_pid_using_data_dir() {
    local path file
    for path in $(grep -lszx agent /proc/[0-9]*/cmdline || true); do
        for file in "${path%/*}"/fd/*; do
            if [[ $file -ef $data_dir/serf/local.snapshot ]]; then
                echo "${path//[!0-9]/}"
                return
            fi
        done
    done
}

# Fails if the user's pid command is wrong. A running server would count as stopped, and restart without a quorum check.
check_pid_command() {
    local pid
    pid=$(data_dir=$old_data_dir read_pid_using_data_dir)
    if [[ $pid && $pid != "${process%:*}" ]]; then
        fail "Consul runs as process $pid, but \`consul.service_manager.pid\` doesn't print that. Correct the command."
    elif [[ $process ]] && ! grep -qszx agent "/proc/${process%:*}/cmdline"; then
        fail "\`consul.service_manager.pid\` prints ${process%:*}, which isn't a Consul agent. Remove old PID files."
    fi
}

# Sets old_service to an enabled systemd unit that would start an agent with our data_dir at the next boot, if any.
read_stopped_old_service() {
    local file command configs
    for file in /etc/systemd/system/*.wants/*.service; do
        grep -qs consul "$file" || continue
        file=${file##*/}
        command=$(systemctl show -p ExecStart -- "$file" | grep 'consul.* agent ') || continue
        # Search the unit's command line, and the files that its -config-dir and -config-file options name.
        mapfile -t configs < <(grep -oE 'config-(dir|file)[= ][^ ]+' <<<"$command" | sed 's/^[^= ]*.//')
        grep -rqsE "data[-_]dir[\" =:]+$data_dir/?[\" ]" -- - "${configs[@]}" <<<"$command" || continue
        old_service_manager=systemd
        old_service=${file%.service}
    done
}

# Sets old_service_manager, old_service and process to what runs the old agent.
read_old_service() {
    local pid
    pid=$(read_pid_using_data_dir)
    if [[ ! $pid ]]; then
        read_stopped_old_service
        with_old_service read_process
        return
    fi
    read_process "$pid"
    if [[ $service_manager == commands && $(control_service pid 2>/dev/null) == "$pid" ]]; then
        return
    fi
    # supervisor puts the program's name into its environment.
    old_service_manager=supervisor
    old_service=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SUPERVISOR_GROUP_NAME=//p')
    if [[ ! $old_service ]]; then
        # systemd names the process's cgroup (version 1 or 2) after its unit. The units of user sessions don't count.
        # The line "0::/system.slice/consul.service" gives "consul".
        old_service_manager=systemd
        old_service=$(sed -n '\,/user@,d; s,^\(0:\|.*:name=systemd\):.*/\(.*\)\.service$,\2,p' "/proc/$pid/cgroup")
        old_service=${old_service%%$'\n'*}
    fi
    # A service with Consul in its name is the agent's own, even if a wrapper script is its main process.
    if [[ $old_service == *consul* || $old_service == "$service" ]]; then return 0; fi
    # An agent that somebody started by hand is in no unit, or in that of rc.local, sshd or cron.
    if [[ ! $old_service || $old_service == rc-local || $(with_old_service control_service pid) != "$pid" ]]; then
        fail "Consul (process $pid) has no unit or supervisor program of its own. Stop it, then deploy this host.
If another service manager runs it, put its commands into \`consul.service_manager\`."
    fi
}

# Prints the paths of the old systemd unit and its drop-ins, or of the supervisor file that defines the old program.
list_old_service_files() {
    local main patterns path
    if [[ $old_service_manager == systemd ]]; then
        systemctl show -p FragmentPath,DropInPaths -- "$old_service.service" | cut -d= -f2- | tr ' ' '\n' |
            grep -F -e "/$old_service.service" || true
        return
    fi
    for main in /etc/supervisor/supervisord.conf /etc/supervisord.conf; do
        [[ -f $main ]] || continue
        patterns=$(sed -n 's/^files *= *//p' "$main")
        # shellcheck disable=SC2086 # The shell must expand these patterns.
        for path in "$main" $(cd "${main%/*}" && realpath -qse $patterns 2>/dev/null); do
            if grep -qE "^\[program: *$old_service *\]" "$path"; then echo "$path"; fi
        done
    done
}

# The file can be in HCL or JSON.
defines_services_or_checks() {
    local file=$1
    grep -qsE '(^|[{,[:space:]])"?(service|check)s?"?[[:space:]]*[:={]' "$file"
}

# Adds the old service's files and the old configuration to removed_files, and notes what the user loses with them.
# Otherwise, Consul would merge the old configuration with ours, or the old service would start it again.
mark_old_files_for_removal() {
    local path files=() old=()
    if [[ $has_service_manager && $old_service_manager != commands ]]; then
        mapfile -t files < <(list_old_service_files)
        if [[ ! ${files[*]} && $process && $old_service_manager != systemd ]]; then
            fail "no file has [program:$old_service]."
        fi
    fi
    for path in "${files[@]}"; do
        if [[ $old_service_manager != systemd && $(grep -c '^\[' "$path") != 1 ]]; then
            fail "$path has more than the program $old_service. Move that into a file of its own."
        fi
        # A package's unit outside of /etc can stay, because our unit overrides it.
        if [[ $path == /etc/* || $path != *.service ]]; then old+=("$path"); fi
    done
    if [[ ${kind_of[$config_dir]-} ]]; then old+=("$root$config_dir"/{,.}*.{hcl,json}); fi
    for path in "${old[@]#"$root"}"; do
        # kind_of has each path that ConsulGen installs. Such a file is replaced, and not removed.
        if [[ ${kind_of[$path]-} || -d $root$path ]] || is_file_of_foreign_service "$path"; then continue; fi
        removed_files+=("$path")
        if [[ $path == "$config_dir"/* ]] && defines_services_or_checks "$root$path"; then
            add_problem "the services and checks of $path stop working, unless the inventory has them"
        fi
    done
    if [[ $old_service_manager/$old_service != "$service_manager/$service" ]]; then
        add_problem "the $old_service_manager service $old_service will be stopped and disabled"
    fi
    if [[ ${files[*]} && $old_service_manager == "$service_manager" ]]; then
        compare_directives "${files[@]}"
    fi
}

# Prints the sorted NAME=VALUE lines of these systemd or supervisor files, without comments.
list_directives() {
    sed -nE 's/ +;.*//; s/^ *([A-Za-z_]+) *= */\1=/p' "$@" | sort -u
}

# Notes the directives in which these old files differ from our unit. It omits their values, which can be secrets.
compare_directives() {
    local new_unit=${source_of[${conf[unit_file]}]} names
    names=$(sort <(list_directives "$@") <(list_directives "$new_unit") | uniq -u | cut -d= -f1 | uniq)
    if [[ $names ]]; then add_problem "these settings of $service change: ${names//$'\n'/ }"; fi
}

# Reports up to 20 members from Serf's snapshot. The agent rejoins them after a restart, even if they belong to another
# cluster. The snapshot is a log with the lines "alive: NAME ADDRESS:PORT", "not-alive: NAME" and "leave".
report_known_members() {
    local event name address names
    local -A members=()
    [[ -f $root$data_dir/serf/local.snapshot ]] || return 0
    while read -r event name; do
        case $event in
            alive:)
                address=${name##* }
                name=${name% *}
                address=${address%:*}
                address=${address//[][]/} # An IPv6 address has brackets.
                if [[ $name && $name != "$node" && $address != "${conf[address]}" ]]; then
                    members[$name]=$address
                fi
                ;;
            not-alive:) members[${name:-?}]='' ;;
            leave) members=() ;;
        esac
    done <"$root$data_dir/serf/local.snapshot"
    mapfile -t -n 20 names < <(for name in "${!members[@]}"; do
        if [[ ${members[$name]} ]]; then printf '%s\n' "$name"; fi
    done | sort)
    for name in "${names[@]}"; do
        report knows "$name ${members[$name]}"
    done
}

# Saves the user's own files in UNIT.before.tar, so that the user can undo a takeover. The first run saves all that it
# replaces or removes. Later runs append the files that ConsulGen starts to manage only then, such as certificates.
archive_old_files() {
    local path old_files=() archive=$STATE_DIR/$unit.before.tar candidates=("${changed_files[@]}")
    local is_later_run=${installed[node]-}
    # The host never had files of the user.
    if [[ $is_copy || ($is_later_run && ! -e $root$archive) ]]; then return 0; fi
    if [[ $is_takeover || $is_later_run ]]; then candidates=("${wanted_paths[@]}"); fi
    for path in "${candidates[@]}" "${removed_files[@]}"; do
        if [[ ${kind_of[$path]-} == @(link|directory|parent) ]]; then continue; fi
        if is_installed_file "$path"; then continue; fi
        if [[ -e $root$path ]]; then old_files+=(".$path"); fi
    done
    # A takeover that replaces nothing still creates the archive, so that later runs can append to it.
    [[ ${old_files[*]} || ($is_takeover && ! $is_later_run) ]] || return 0
    if [[ $is_later_run ]]; then
        cp "$root$archive" "$work_dir/before"
        tar -C "$root/" --format=posix --no-recursion -rf "$work_dir/before" "${old_files[@]}"
        sync_paths "$work_dir/before"
        mv "$work_dir/before" "$root$archive"
    else
        tar -C "$root/" --format=posix --no-recursion -cf "$work_dir/before" "${changed_directories[@]/#/.}" \
            "${old_files[@]}" --files-from /dev/null
        mv --backup=numbered "$work_dir/before" "$root$archive"
    fi
    report old_files "$archive" "$node: its old files are in $root$archive"
}
