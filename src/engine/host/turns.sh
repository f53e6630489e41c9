# `apply --restart-in-turn`, for a caller that changes one server at a time, such as the playbook of `consulgen export`.
# It needs no lock, no right beyond the server's own tokens, and no recent version of Consul. If the hosts have a
# restart lock, main.sh uses --restart-when-safe instead, which also protects their services.
#
# Globals read: export_conf, planned_action, reply, role
# Globals set: obstacle (why the host must wait), cluster_token, pending_action, silent_voters

readonly GOSSIP_SECONDS=10 # how long gossip takes to notice that one of a few servers hangs
readonly REJOIN_SECONDS=120

must_rejoin='' # whether the agent reached the leader before its restart
commit_index=0 # the Raft index that a server must have applied after its restart

# Sets pending_action if a server's restart would cost the quorum.
postpone_unless_others_have_quorum() {
    [[ $planned_action == restart && $role != load_balancer ]] || return 0
    if [[ $role == client ]]; then
        if reaches_leader; then must_rejoin=1; fi
        return 0
    elif ((export_conf[voters] < 3)); then
        obstacle='with fewer than three servers, each restart is an outage'
    elif retry $ELECTION_SECONDS others_have_quorum && sleep $GOSSIP_SECONDS && others_have_quorum; then
        must_rejoin=1
        return 0
    fi
    pending_action=restart
    warn "a restart isn't safe now: $obstacle.$(describe_down_servers) To restart anyway, use --restart."
}

# Sets reply to the output of `consul info`, and cluster_token to a token that may read it.
read_agent_info() {
    cluster_token=$(read_installed_token agent_recovery agent_master)
    if [[ $cluster_token ]] && call_cluster info; then return 0; fi
    cluster_token=$(read_installed_agent_token)
    call_cluster info
}

# A voter counts if gossip calls it alive, and its port for Raft accepts a connection.
others_have_quorum() {
    local configuration voters others=0 name tags voter address
    cluster_token='' silent_voters=()
    reaches_leader && read_agent_info || return 1
    if [[ $reply =~ commit_index\ =\ ([0-9]+) ]]; then commit_index=${BASH_REMATCH[1]}; fi
    # Raft's configuration looks like [{Suffrage:Voter ID:UUID Address:10.0.0.1:8300} ...].
    configuration=$reply
    voters=$(grep -o Suffrage:Voter <<<"$configuration" | wc -l) || true
    call_cluster members -detailed -status alive || return 1
    while read -r name _ _ tags; do
        [[ $name != "${export_conf[node_name]}" && ,$tags =~ ,id=([0-9a-f-]+) ]] || continue
        voter="Suffrage:Voter ID:${BASH_REMATCH[1]} Address:\[?([^]}]+)]?:([0-9]+)}"
        [[ $configuration =~ $voter ]] || continue
        address=${BASH_REMATCH[1]}/${BASH_REMATCH[2]}
        # shellcheck disable=SC2016 # The inner shell expands it.
        if timeout 3 "$BASH" --norc -c ': <>"/dev/tcp/$0"' "$address" 2>/dev/null; then
            others=$((others + 1))
        else
            silent_voters+=("$name")
        fi
    done <<<"$reply"
    obstacle="the quorum is $((voters / 2 + 1)) of $voters servers, and only $others would be left"
    ((others > voters / 2))
}

has_rejoined() {
    cluster_token=''
    reaches_leader || return 1
    [[ $role == server ]] || return 0
    read_agent_info || return 1
    obstacle="it hasn't caught up with the leader"
    [[ $reply =~ state\ =\ (Leader|Follower) && $reply =~ applied_index\ =\ ([0-9]+) ]] &&
        ((BASH_REMATCH[1] >= commit_index))
}

# The next host may restart as soon as this run has ended.
require_rejoined_agent() {
    [[ $must_rejoin ]] || return 0
    retry $REJOIN_SECONDS has_rejoined || fail_change "after the restart, $obstacle"
}
