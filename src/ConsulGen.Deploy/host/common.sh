# --- Globals, messages and data ---

readonly RESTART_PENDING=4 # the exit code
readonly RECORD_FORMAT=1   # Increase it when a name in the record is added, is removed, or gets another meaning.

# The command line. An option without a value is 1.
declare -A option=()
subcommand='' host_dir='' root=''

# Files with lines of the form NAME=VALUE.
declare -A conf=()      # install.conf: what the host must be
declare -A installed=() # the record: what the last run installed
declare -A packed=()    # secrets.conf: the host and cluster whose secrets are in host_dir, and their age
node=install.sh role='' unit='' binary='' version='' config_dir='' data_dir='' # from install.conf

# Our own files, below root. See lock_state.
readonly STATE_DIR=/var/lib/consulgen
state_dir='' work_dir='' record='' old_record='' undo=''
write_error=''    # why nothing can be written there
has_saved_undo='' # undo is from this run, and not from one that was killed

# What runs Consul or the proxy, after this run and before it.
service_manager='' service='' old_service_manager='' old_service='' old_data_dir=''
has_service_manager='' # empty in an image
process=''             # "PID:START" of the service, if it runs
is_takeover=''         # an agent ran here before ConsulGen
is_occupied=''         # another agent of ConsulGen has the unit

# What the host must have. The arrays are by path. See add_path.
paths=()
declare -A kinds=() sources=() attributes=() effects=()
declare -A secrets=() # values by name, escaped for JSON
binary_checksum=''    # SHA-256 of the binary, if ConsulGen manages it
needs_binary=''       # the playbook must copy it first

# What differs.
changed=() removed=()
changed_directories=() # those that exist, and get another owner or mode
problems=()               # differences that aren't files
drift=()                  # differences that no change of the bundle explains
declare -A new_headers=() # changed files in which only the header differs
declare -A stale_units=() # extra units that must start or restart
required_action=none      # for the running service: none, reload or restart
empty_data=()             # files below data_dir that a power cut has left empty
running_version='' has_saved_tokens=''
upgraded_from='' # the earlier version, once another minor version may have changed a server's data
declare -A ids=() # a cache for find_id

hide_secrets() { # TEXT
    local text=$1 value
    for value in "${secrets[@]}"; do text=${text//"$value"/***}; done
    printf '%s\n' "$text"
}

warn() { hide_secrets "$node: $1" >&3; } # MESSAGE. Descriptor 3 is the real stderr: see lock_state.

fail() { # MESSAGE [STATUS]
    warn "$1"
    exit "${2:-1}"
}

report() { # KEY VALUE [TEXT FOR PEOPLE]
    if [[ ${option[porcelain]-} ]]; then
        printf '%s %s\n' "$1" "$2"
    elif [[ ${3-} ]]; then
        printf '%s\n' "$3"
    fi
}

report_each() { # KEY LINES [PREFIX FOR PEOPLE]
    local line
    while IFS= read -r line; do
        if [[ $line ]]; then report "$1" "$line" "${3-}$line"; fi
    done <<<"$2"
}

report_summary() { report summary "$1" "$node: $1"; }

read_settings() { # FILE ARRAY: a name that repeats gets a line for each value
    local -n settings=$2
    local line name
    [[ -r $1 ]] || return 0
    while IFS= read -r line; do
        [[ $line == [a-z]*=* ]] || continue
        name=${line%%=*}
        settings["$name"]+=${settings[$name]+$'\n'}${line#*=}
    done <"$1"
}

read_text() { # FILE VARIABLE: empty if there is no such file
    printf -v "$2" ''
    if [[ -f $1 ]]; then IFS= read -rd '' "$2" <"$1" || true; fi
}

retry() { # SECONDS COMMAND...
    local deadline=$((SECONDS + $1))
    until "${@:2}"; do
        ((SECONDS < deadline)) || return 1
        sleep 2
    done
}

contains() { # WORD ITEM...
    local item
    for item in "${@:2}"; do
        if [[ $item == "$1" ]]; then return 0; fi
    done
    return 1
}

find_id() { # passwd|group NAME VARIABLE: its number on the target system, or 0
    local entry=''
    if [[ $2 != root && ! ${ids[$1:$2]-} ]]; then
        if [[ $root ]]; then
            entry=$(grep -s "^$2:" "$root/etc/$1") || true
        else
            entry=$(getent "$1" "$2") || true
        fi
        entry=${entry#*:*:}
        ids[$1:$2]=${entry%%:*}
    fi
    printf -v "$3" %s "${ids[$1:$2]:-0}"
}

require() { # reload|restart
    if [[ $required_action != restart ]]; then required_action=$1; fi
}

add_problem() { # TEXT [reload|restart]
    problems+=("$1")
    if [[ ${2-} ]]; then require "$2"; fi
}

add_drift() { # TEXT [reload|restart]
    drift+=("$1")
    add_problem "$@"
}

has_raft_data() { [[ $role == server && $1 && -d $root$1/raft ]]; } # DATA_DIR

# Whether the service gets another name, service manager or data_dir.
is_moving() { [[ $old_service_manager/$old_service/$old_data_dir != "$service_manager/$service/$data_dir" ]]; }
