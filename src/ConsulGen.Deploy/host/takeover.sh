# --- An agent that ran before ConsulGen ---

find_old_pid() { # prints the process that has our data_dir open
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

check_pid_command() { # With a wrong one, a server that runs would count as stopped, and no gate would protect it.
    local pid
    pid=$(data_dir=$old_data_dir find_old_pid)
    if [[ $pid && $pid != "${process%:*}" ]]; then
        fail "Consul runs as process $pid, but \`consul.service_manager.pid\` doesn't print that. Correct the command."
    elif [[ $process ]] && ! grep -qszx agent "/proc/${process%:*}/cmdline"; then
        fail "\`consul.service_manager.pid\` prints ${process%:*}, which isn't a Consul agent. Remove old PID files."
    fi
}

find_stopped_service() { # Its unit would start it at the next boot.
    local file command configs
    for file in /etc/systemd/system/*.wants/*.service; do
        grep -qs consul "$file" || continue
        file=${file##*/}
        command=$(systemctl show -p ExecStart -- "$file" | grep 'consul.* agent ') || continue
        mapfile -t configs < <(grep -oE 'config-(dir|file)[= ][^ ]+' <<<"$command" | sed 's/^[^= ]*.//')
        grep -rqsE "data[-_]dir[\" =:]+$data_dir/?[\" ]" -- - "${configs[@]}" <<<"$command" || continue
        old_service_manager=systemd old_service=${file%.service}
    done
}

find_old_service() { # sets old_service_manager, old_service and process to what runs the agent with our data
    local pid
    pid=$(find_old_pid)
    if [[ ! $pid ]]; then
        find_stopped_service
        with_old_service find_process
        return
    fi
    find_process "$pid"
    if [[ $service_manager == commands && $(control pid 2>/dev/null) == "$pid" ]]; then return; fi
    old_service_manager=supervisor
    old_service=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SUPERVISOR_GROUP_NAME=//p')
    if [[ ! $old_service ]]; then
        old_service_manager=systemd
        old_service=$(sed -n '\,/user@,d; s,^\(0:\|.*:name=systemd\):.*/\(.*\)\.service$,\2,p' "/proc/$pid/cgroup")
        old_service=${old_service%%$'\n'*}
    fi
    [[ $old_service != @(*consul*|"$service") ]] || return 0
    # An agent that somebody started by hand can be in the unit of sshd or cron.
    if [[ $old_service == @(|rc-local) || $(with_old_service control pid) != "$pid" ]]; then
        fail "Consul (process $pid) has no unit or supervisor program of its own. Stop it, then deploy this host.
If another service manager runs it, put its commands into \`consul.service_manager\`."
    fi
}

list_old_service_files() { # its unit and drop-ins, or the file of its program
    local main patterns path
    if [[ $old_service_manager == systemd ]]; then
        systemctl show -p FragmentPath,DropInPaths -- "$old_service.service" | cut -d= -f2- | tr ' ' '\n' |
            grep -F -e "/$old_service.service" || true
        return
    fi
    for main in /etc/supervisor/supervisord.conf /etc/supervisord.conf; do
        [[ -f $main ]] || continue
        patterns=$(sed -n 's/^files *= *//p' "$main")
        # shellcheck disable=SC2086 # patterns of files
        for path in "$main" $(cd "${main%/*}" && realpath -qse $patterns 2>/dev/null); do
            if grep -qE "^\[program: *$old_service *\]" "$path"; then echo "$path"; fi
        done
    done
}

defines_services() { grep -qsE '(^|[{,[:space:]])"?(service|check)s?"?[[:space:]]*[:={]' "$1"; } # FILE, in HCL or JSON

list_old_files() { # Consul would merge them with ours, or they would start it in the old way.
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
        # Ours hides the unit of a package.
        if [[ $path == /etc/* || $path != *.service ]]; then old+=("$path"); fi
    done
    if [[ ${kinds[$config_dir]-} ]]; then old+=("$root$config_dir"/{,.}*.{hcl,json}); fi
    for path in "${old[@]#"$root"}"; do
        [[ ! ${kinds[$path]-} && ! -d $root$path ]] || continue
        removed+=("$path")
        if [[ $path == "$config_dir"/* ]] && defines_services "$root$path"; then
            add_problem "the services and checks of $path stop working, unless the inventory has them"
        fi
    done
    if [[ $old_service_manager/$old_service != "$service_manager/$service" ]]; then
        add_problem "the $old_service_manager service $old_service will be stopped and disabled"
    fi
    if [[ ${files[*]} && $old_service_manager == "$service_manager" ]]; then compare_directives "${files[@]}"; fi
}

list_directives() { sed -nE 's/ +;.*//; s/^ *([A-Za-z_]+) *= */\1=/p' "$@" | sort -u; } # FILE...

compare_directives() { # FILE...: shows the operator what differs. Only names, because values can be secrets.
    local names
    names=$(sort <(list_directives "$@") <(list_directives "${sources[${conf[unit_file]}]}") | uniq -u | cut -d= -f1 |
        uniq)
    if [[ $names ]]; then add_problem "these settings of $service change: ${names//$'\n'/ }"; fi
}

# After a restart, the agent joins the members in Serf's snapshot, also if they belong to another cluster.
report_known_members() {
    local event name address names
    local -A members=()
    [[ -f $root$data_dir/serf/local.snapshot ]] || return 0
    while read -r event name; do
        case $event in
            alive:)
                address=${name##* } name=${name% *}
                address=${address%:*}
                address=${address//[][]/}
                if [[ $name && $name != "$node" && $address != "${conf[address]}" ]]; then members[$name]=$address; fi
                ;;
            not-alive:) members[${name:-?}]='' ;;
            leave) members=() ;;
        esac
    done <"$root$data_dir/serf/local.snapshot"
    mapfile -t -n 20 names < <(for name in "${!members[@]}"; do
        if [[ ${members[$name]} ]]; then printf '%s\n' "$name"; fi
    done | sort)
    for name in "${names[@]}"; do report knows "$name ${members[$name]}"; done
}

# The first run saves all that it replaces or removes, also without a running agent. Later runs add the files that
# become ours only then, such as certificates. So the archive has what an undo of the takeover needs.
archive_old_files() {
    local path old_files=() archive=$STATE_DIR/$unit.before.tar candidates=("${changed[@]}")
    [[ ! ${installed[node]-} || -e $root$archive ]] || return 0
    if [[ $is_takeover || ${installed[node]-} ]]; then candidates=("${paths[@]}"); fi
    for path in "${candidates[@]}" "${removed[@]}"; do
        [[ ${kinds[$path]-} != @(link|directory|parent) && ${installed[file]-}$'\n' != *" $path"$'\n'* ]] || continue
        if [[ -e $root$path ]]; then old_files+=(".$path"); fi
    done
    # A takeover that replaces nothing leaves an empty archive, for those later files and for the undo.
    [[ ${old_files[*]} || ($is_takeover && ! ${installed[node]-}) ]] || return 0
    if [[ ${installed[node]-} ]]; then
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
