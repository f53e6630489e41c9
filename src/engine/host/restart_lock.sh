# The restart lock of `apply --restart-when-safe`, which lets one host at a time interrupt its services.
# A datacenter has one lock for its servers and one for its clients, so that no client can block the servers.
#
# A lock is a key in Consul's KV store whose value is the holder's node name. Each write is a check-and-set. The lock
# has no session, because an agent that leaves ends its node's sessions. Instead, the holder keeps rewriting the key,
# and another host takes the lock over when it has seen no write for LEASE_SECONDS. So the clocks needn't agree.
#
# call_cluster runs `consul`, and puts its output into `reply`. A function that returns false has set `obstacle`.
#
# Globals read: export_conf, reply, role
# Globals set: obstacle (why the host must wait)

readonly LEASE_SECONDS=300
readonly LEADER_SECONDS=10 # The leader lets the other servers go first, which saves elections.

holds_restart_lock='' # whether this run has acquired the lock. Another host may have taken it over since.
lock_written_at=0     # the value of SECONDS just before this run's last successful write of the lock
lock_index=''         # the ModifyIndex of the key that was read last, or 0 if it doesn't exist
lock_holder=''        # the value of that key, which is empty if the lock is free

other_lock_holder=''  # the node that holds the lock of the other role, unless its lease has ended
other_lock_index=''   # the ModifyIndex of that lock
other_lease_start=''  # the value of SECONDS from which that lease counts

# Sets lock_index and lock_holder. The default is the lock of this host's role.
read_lock() {
    local key=${1:-${export_conf[lock]}} name value
    lock_index=0
    lock_holder=''
    if ! call_cluster kv get -detailed "$key"; then
        [[ $reply == *'No key exists'* ]] || return 1
    fi
    while read -r name value; do
        case $name in
            ModifyIndex) lock_index=$value ;;
            Value) lock_holder=$value ;;
        esac
    done <<<"$reply"
}

# Usage: write_lock [HOLDER]
# Fails if the key has changed since read_lock. The flags differ each time, because Consul skips an identical write.
# Without a HOLDER, this frees the lock.
write_lock() {
    local started_at=$SECONDS
    call_cluster kv put -cas -modify-index="$lock_index" -flags="$lock_index" "${export_conf[lock]}" "$@" || return 1
    lock_written_at=$started_at
}

# Waits until the lock is free or its lease has ended, and takes it. If this node holds it already, renews it.
# The deadline is a value of SECONDS.
acquire_lock() {
    local deadline=$1 seen_index='' seen_at required_seconds seconds_if_free=0
    if [[ $role == server ]] && is_leader; then seconds_if_free=$LEADER_SECONDS; fi
    while ((SECONDS < deadline)); do
        retry $ELECTION_SECONDS read_lock || return 1
        if [[ $lock_index != "$seen_index" ]]; then
            seen_index=$lock_index
            seen_at=$SECONDS
        fi
        case $lock_holder in
            "${export_conf[node_name]}") required_seconds=0 ;;
            '') required_seconds=$seconds_if_free ;;
            *) required_seconds=$LEASE_SECONDS ;;
        esac
        obstacle="${lock_holder:-another $role} holds the restart lock"
        if ((SECONDS - seen_at >= required_seconds)) && write_lock "${export_conf[node_name]}"; then
            holds_restart_lock=1
            return 0
        fi
        sleep 3
    done
    return 1
}

# Reads the lock, and succeeds if this node still holds it.
confirm_lock() {
    read_lock || return 1
    obstacle="another $role has taken the restart lock"
    [[ $lock_holder == "${export_conf[node_name]}" ]]
}

# Succeeds if another host has taken this run's lock, or could take it before a restart has ended.
# The change can have replaced the files that the API requires. If the lock can't be read, only the time counts.
may_have_lost_lock() {
    [[ $holds_restart_lock ]] || return 1
    if read_lock && [[ $lock_holder != "${export_conf[node_name]}" ]]; then return 0; fi
    ((SECONDS - lock_written_at > LEASE_SECONDS / 3))
}

renew_lock() {
    confirm_lock && write_lock "$lock_holder"
}

# For long waits. A failure doesn't end the wait, because the next act that needs the lock checks it again.
renew_lock_if_held() {
    if [[ $holds_restart_lock ]]; then renew_lock || true; fi
}

try_to_release_lock() {
    read_lock || return 1
    if [[ $lock_holder == "${export_conf[node_name]}" ]]; then write_lock; fi
}

release_lock_if_held() {
    local obstacle # This keeps the caller's obstacle.
    if [[ $holds_restart_lock ]] && ! retry $ELECTION_SECONDS try_to_release_lock; then
        abandon_lock "$obstacle"
    fi
    holds_restart_lock=''
}

# Leaves the lock in place, so that the other hosts wait until its lease ends.
abandon_lock() {
    local reason=$1
    if [[ $holds_restart_lock ]]; then warn "the lock stays for $LEASE_SECONDS s, because $reason"; fi
    holds_restart_lock=''
}

# Sets other_lock_holder: for a server, the client that holds the clients' lock, and the other way around.
# A server ignores the renewals of clients, so they can delay it by one lease at most.
read_other_lock() {
    read_lock "${export_conf[other_lock]}" || return 1
    # The lease counts from the first read. A client counts anew whenever a server has written the key.
    if [[ ! $other_lease_start || ($role == client && $lock_index != "$other_lock_index") ]]; then
        other_lease_start=$SECONDS
    fi
    other_lock_index=$lock_index
    other_lock_holder=$lock_holder
    if ((SECONDS - other_lease_start >= LEASE_SECONDS)); then other_lock_holder=''; fi
}
