# The globals that the parts of install.sh share, and helpers for messages and files.
#
# A flag is empty for "no", and 1 for "yes". A list in a string has one item in each line. Helpers that run for each
# file return their result in a variable that the caller names, because a subshell for each would be slow.

readonly EXIT_DIFFERS=3
readonly EXIT_PENDING=4
readonly EXIT_CANT_WRITE=5
readonly RECORD_FORMAT=2 # Increase this when a key of the record is added, is removed, or gets another meaning.
readonly STATE_DIR=/var/lib/consulgen

# The command line, which arguments.sh parses.
declare -A option=() # the value of each option by its name, or 1 if it takes no value
subcommand=''
host_dir='' # the directory with the files to install
root=''     # the prefix of all paths when --root names an image, and otherwise empty

# Settings from files with lines of the form KEY=VALUE.
declare -A conf=()         # install.conf: what the host must have. install-conf.tsv describes its keys.
declare -A installed=()    # the record: what the last successful run has installed
declare -A secrets_conf=() # secrets.conf: the host and cluster that the secrets in host_dir belong to, and their age
declare -A export_conf=()  # export.conf, which export.sh describes

# Copies of the most used keys of conf. Each message starts with the node's name.
node=install.sh
role='' unit='' binary='' version='' config_dir='' data_dir=''

# The script's own files, which state.sh locates.
state_dir=''       # STATE_DIR below root
work_dir=''        # the temporary files of this run
record_file=''     # where this run writes the record
old_record_file='' # where the last run wrote it, which differs only if the unit gets another name
undo_archive=''    # the old files, which are kept until the service works with the new ones
has_saved_undo=''  # whether this run has written undo_archive. Otherwise, an earlier run has left it behind.
write_error=''     # why state_dir can't be written

# "The service" is the Consul agent, or nginx or HAProxy on a load balancer. The old_ values are from before this run.
service='' service_manager=''
old_service='' old_service_manager='' old_data_dir=''
has_service_manager='' # whether services can be started, which they can't in an image
process=''             # "PID:START_TIME" of the service, or empty if it is stopped
previous_owner=''      # the agent's UID:GID before this run, or empty if no agent has run here
is_takeover=''         # whether an agent ran here that ConsulGen didn't install
is_copy=''             # whether another tool has installed these files, which copy.sh explains
is_occupied=''         # whether ConsulGen has installed a different agent under the same unit name

# What the host must have. add_wanted_path in files.sh describes the four maps, whose keys are the paths.
wanted_paths=()
declare -A kind_of=() source_of=() attributes_of=() effect_of=()
declare -A secrets=() # the value of each secret by its name, escaped for JSON
binary_checksum=''    # the SHA-256 of Consul's binary, if ConsulGen manages it
needs_binary=''       # whether the engine must first copy that binary to the host

# How the host differs from that, which compare.sh finds out.
changed_files=()
removed_files=()
changed_directories=()    # existing directories that get another owner or mode
problems=()               # messages about differences other than the content of files
drift=()                  # messages about differences that no change of the inventory explains
declare -A new_headers=() # the set of changed files in which only the first comment, or a copy's mode, differs
declare -A stale_units=() # the set of systemd units that must be enabled, started or restarted
required_action=none      # what a running service needs: none, reload or restart
running_version=''        # the version of Consul that runs, if it is known
has_saved_tokens=''       # whether a token that was set through the API overrides a configured one
changes_owner=''          # whether the agent gets another user or group
upgraded_from=''          # the earlier version, once a new minor version may have changed a server's data

declare -A account_ids=() # the cache of read_account_id

# Prints the text, with *** in place of each secret.
hide_secrets() {
    local text=$1 value
    for value in "${secrets[@]}"; do
        text=${text//"$value"/***}
    done
    printf '%s\n' "$text"
}

# Prints to the caller's stderr, which is descriptor 3. state.sh redirects descriptor 2 into a file.
warn() {
    local message=$1
    hide_secrets "$node: $message" >&3
}

fail() {
    local message=$1 exit_code=${2:-1}
    warn "$message"
    exit "$exit_code"
}

# With --porcelain, prints "KEY VALUE" for the engine. Otherwise, prints the text for people, if there is one.
report() {
    local key=$1 value=$2 text=${3-}
    if [[ ${option[porcelain]-} ]]; then
        printf '%s %s\n' "$key" "$value"
    elif [[ $text ]]; then
        printf '%s\n' "$text"
    fi
}

# Reports each line under the same key. People see it after the prefix.
report_each() {
    local key=$1 lines=$2 prefix=${3-}
    local line
    while IFS= read -r line; do
        if [[ $line ]]; then report "$key" "$line" "$prefix$line"; fi
    done <<<"$lines"
}

report_summary() {
    local summary=$1
    report summary "$summary" "$node: $summary"
}

# Usage: read_settings FILE MAP
# Adds the file's KEY=VALUE lines to the map, if the file exists. A key that repeats gets a list of its values.
read_settings() {
    local -n settings=$2
    local line name
    [[ -r $1 ]] || return 0
    while IFS= read -r line; do
        [[ $line == [a-z]*=* ]] || continue
        name=${line%%=*}
        # If the map already has the key, a line break comes before the new value.
        settings["$name"]+=${settings[$name]+$'\n'}${line#*=}
    done <"$1"
}

# Usage: read_text FILE VARIABLE
# Sets the variable to the file's content, or to an empty string if there is no such file.
read_text() {
    printf -v "$2" ''
    if [[ -f $1 ]]; then IFS= read -rd '' "$2" <"$1" || true; fi
}

# Prints the file's SHA-256.
read_checksum() {
    local file=$1
    sha256sum <"$file" | cut -d' ' -f1
}

# Usage: retry SECONDS COMMAND...
# Repeats the command until it succeeds. Returns false if the time runs out.
retry() {
    local deadline=$((SECONDS + $1))
    until "${@:2}"; do
        ((SECONDS < deadline)) || return 1
        sleep 2
    done
}

# Usage: contains WORD ITEM...
contains() {
    local item
    for item in "${@:2}"; do
        if [[ $item == "$1" ]]; then return 0; fi
    done
    return 1
}

# Succeeds if the first version is older than the second. A suffix such as +ent doesn't count.
is_older_version() {
    local first=${1%+*} second=${2%+*}
    [[ $first != "$second" ]] && printf '%s\n' "$first" "$second" | sort -CV
}

# Sets the variable to the ID of an account in the database passwd or group, or to 0 if the account doesn't exist.
read_account_id() {
    local database=$1 account=$2 variable=$3
    local entry=''
    if [[ $account != root && ! ${account_ids[$database:$account]-} ]]; then
        if [[ $root ]]; then
            entry=$(grep -s "^${account//./[.]}:" "$root/etc/$database") || true
        else
            entry=$(getent "$database" "$account") || true
        fi
        # The ID is the third field, as in "consul:x:998:...".
        entry=${entry#*:*:}
        account_ids[$database:$account]=${entry%%:*}
    fi
    printf -v "$variable" %s "${account_ids[$database:$account]:-0}"
}

# Usage: as_agent_user DIRECTORY COMMAND...
# Runs the command in the directory, as the agent's user. Root must not follow links that this user may have put there.
as_agent_user() {
    local owner
    get_agent_owner owner
    run_as "$owner" "$@"
}

# Usage: run_as UID:GID DIRECTORY COMMAND...
run_as() {
    local owner=$1 directory=$2 as_owner=()
    if [[ $EUID == 0 ]]; then as_owner=(setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --clear-groups); fi
    (cd "$root$directory" && "${as_owner[@]}" "${@:3}")
}

# Notes that the service needs a reload or a restart. A restart includes a reload.
raise_required_action() {
    local action=$1
    if [[ $required_action != restart ]]; then required_action=$action; fi
}

# Notes a difference, and the reload or restart that it requires, if any.
add_problem() {
    local message=$1 action=${2-}
    problems+=("$message")
    if [[ $action ]]; then raise_required_action "$action"; fi
}

# Like add_problem, for a difference that no change of the inventory explains.
add_drift() {
    drift+=("$1")
    add_problem "$@"
}

# Succeeds if this host is a server, and the given data_dir has Raft's directory.
has_raft_data() {
    local directory=$1
    [[ $role == server && $directory && -d $root$directory/raft ]]
}

# Succeeds if the service gets another name, service manager or data_dir.
is_service_moving() {
    [[ $old_service_manager/$old_service/$old_data_dir != "$service_manager/$service/$data_dir" ]]
}
