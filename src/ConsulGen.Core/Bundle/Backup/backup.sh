# shellcheck shell=sh disable=SC2154 # the lines above assign the variables
set -eu
umask 077
export LC_ALL=C

say() { printf '%s-backup: %s\n' "$unit" "$1"; }
fail() { printf '%s-backup: %s\n' "$unit" "$1" >&2; exit 1; }

# COMMAND ARGUMENT...: runs consul against this host's agent, with the token file.
ask() {
    if [ -z "$token_file" ]; then
        with_api "$@"
    elif "$binary" snapshot save -h 2>&1 | grep -q -e '-token-file'; then
        with_api "$@" "-token-file=$token_file"
    else
        # Older releases have no -token-file. Only consul gets this variable.
        (CONSUL_HTTP_TOKEN=$(cat -- "$token_file") && export CONSUL_HTTP_TOKEN && with_api "$@")
    fi
}

[ -z "$token_file" ] || [ -r "$token_file" ] || fail "the token's file $token_file is missing or not readable"
[ -d "$dir" ] || mkdir -p -- "$dir" || fail "cannot create the directory $dir"

# Other agents may save their snapshots into the same directory.
exec 9>"$dir/.$datacenter-$node.lock"
if command -v flock >/dev/null && ! flock -n 9; then
    say "another backup is running"
    exit 0
fi

if [ "$run_on" = leader ]; then
    state=$(ask info) || fail "cannot ask the agent whether it is the leader"
    leader=$(printf '%s\n' "$state" | sed -n 's/^[[:space:]]*leader = //p')
    address=$(printf '%s\n' "$state" | sed -n 's/^[[:space:]]*leader_addr = //p')
    case $leader:$address in
        true:*) ;;
        false:?*) say "nothing saved here: the leader at $address saves the snapshots"; exit 0 ;;
        false:) fail "nothing saved: the datacenter has no leader" ;;
        *) fail "the agent does not say whether it is the leader: its token may need agent:read" ;;
    esac
fi

name=$datacenter-$(date -u +%Y%m%dT%H%M%SZ)-$node.snap
metric=$textfile_dir/$unit-backup.prom
# A killed run may have left its directory.
rm -rf -- "$dir/.$datacenter-$node".??????
# Consul 1.8 lets everyone read a snapshot, whatever the umask is. Nobody else can enter this directory.
work=$(mktemp -d -- "$dir/.$datacenter-$node.XXXXXX")
part=$work/snapshot
trap 'rm -rf -- "$work" "$metric.$$"' EXIT
trap 'exit 1' HUP INT TERM

attempts=6
until problem=$(ask snapshot save 2>&1 >/dev/null); do
    # After a server has joined or left, Consul refuses snapshots for up to 15 seconds (1.12 to 1.21).
    # With TLS, a follower sometimes loses the end of the leader's answer (1.7 to 1.21).
    case $problem in
        *"cannot take snapshot now"* | *"unexpected EOF"* | *"connection reset"*) attempts=$((attempts - 1)) ;;
        *) attempts=0 ;;
    esac
    [ -z "$problem" ] || printf '%s\n' "$problem" >&2
    [ $attempts -gt 0 ] || fail "the snapshot failed; the earlier ones are unchanged"
    sleep 10
done
"$binary" snapshot inspect "$part" >/dev/null || fail "the snapshot is not readable; the earlier ones are unchanged"
size=$(wc -c <"$part")
chmod 0600 "$part"
sync "$part" 2>/dev/null || sync
mv -- "$part" "$dir/$name"
say "saved $dir/$name ($((size)) bytes)"

# The names sort by time. Other files in the directory are not ours.
set -- "$dir/$datacenter"-????????T??????Z-"$node".snap
while [ $# -gt "$keep" ]; do
    rm -f -- "$1"
    say "removed $1"
    shift
done

# The node exporter collects this file.
if [ -n "$textfile_dir" ] && [ -d "$textfile_dir" ]; then
    labels="{datacenter=\"$datacenter\",node=\"$node\"}"
    {
        printf '# HELP consul_backup_last_success_timestamp_seconds When a snapshot was last saved here.\n'
        printf '# TYPE consul_backup_last_success_timestamp_seconds gauge\n'
        printf 'consul_backup_last_success_timestamp_seconds%s %s\n' "$labels" "$(date +%s)"
        printf '# HELP consul_backup_size_bytes Of that snapshot.\n# TYPE consul_backup_size_bytes gauge\n'
        printf 'consul_backup_size_bytes%s %s\n' "$labels" "$((size))"
    } >"$metric.$$"
    chmod 0644 "$metric.$$"
    mv -- "$metric.$$" "$metric"
fi
