# Reads the servers and the catalog through the local agent, for `apply --restart-when-safe`.
# Hosts need neither curl nor jq, so these functions parse the output of the command `consul`.
# Each function that returns false has put the reason into `obstacle`.
#
# Globals read: conf (install.conf), host_dir (the files to install), export_conf, role, version

readonly ELECTION_SECONDS=30 # how long to repeat a request that fails, because the servers may be electing a leader
readonly NODE_CHECKS='the node' # The checks of a node itself count as a service with this name.

cluster_token=''       # read at the start of the run, because a tool can replace the export at any time
obstacle=''            # why the host must wait, as a part of a sentence
reply=''               # the output of the last call_cluster
raft_servers=''        # a line for each server: leader|voter|non-voter, true if it is healthy, its last index, its name
catalog_services=()    # the services that the catalog has for this node
declare -A critical=() # the set of NODE/SERVICE that have a critical check
other_instances=0      # the results of count_other_instances
healthy_instances=0
silent_voters=()       # the other voters that the last check of the quorum couldn't count

# Prints the agent's token. The export's is preferred, because the installed one may have been revoked.
read_newest_agent_token() {
    local reference path
    while read -r reference path; do
        if [[ $reference == "${conf[agent_token]-none}" ]]; then
            cat "$host_dir/$path"
            return 0
        fi
    done <<<"${conf[source]-}"
    read_installed_agent_token
}

# Runs `consul` with these arguments and the agent's token, and sets reply.
call_cluster() {
    if reply=$(CONSUL_HTTP_TOKEN=$cluster_token call_agent 15 "$@"); then return 0; fi
    obstacle="'consul ${*:1:2}' fails: ${reply:-no answer}"
    if [[ $reply == *'response code: 403'* ]]; then
        obstacle+=". With 'deploy.hosts: external', 'consulgen apply' gives the agent the policy restart-${role}s"
    fi
    return 1
}

# Succeeds if the leader answers a request, even if it only rejects the token.
# The command `consul` can't refuse a stale answer for the catalog. So this must succeed before such an answer counts.
reaches_leader() {
    call_cluster "${ASK_LEADER[@]}" || [[ $reply == *'response code: 403'* ]]
}

# Sets raft_servers. Consul prints indented lines such as "Status: voter". Of the four that count, "Last Index" is last.
read_raft_servers() {
    local label value name status is_healthy
    call_cluster operator autopilot state || return 1
    raft_servers=''
    while IFS=: read -r label value; do
        value=${value##+( )}
        case ${label##+( )} in
            Name) name=$value ;;
            Status) status=$value ;;
            Healthy) is_healthy=$value ;;
            'Last Index') raft_servers+="$status $is_healthy $value $name"$'\n' ;;
        esac
    done <<<"$reply"
}

# Prints a sentence about the other servers that are down, after a space, or nothing if it knows of none.
# Autopilot soon drops a dead server from Raft, so this also asks gossip.
describe_down_servers() {
    local name type names=("${silent_voters[@]}") obstacle reply text
    if call_cluster members -status 'failed|left|leaving'; then
        while read -r name _ _ type _; do
            if [[ $type == server ]] && ! contains "$name" "${names[@]}"; then names+=("$name"); fi
        done <<<"$reply"
    fi
    printf -v text ', %s' "${names[@]}"
    if ((${#names[@]} == 1)); then
        echo " ${text#, } is down."
    elif ((${#names[@]} > 1)); then
        echo " ${text#, } are down."
    fi
}

is_leader() {
    local status name
    read_raft_servers || return 1
    while read -r status _ _ name; do
        if [[ $status == leader && $name == "${export_conf[node_name]}" ]]; then return 0; fi
    done <<<"$raft_servers"
    return 1
}

# Succeeds if all servers run at least the version that this run installs.
are_servers_upgraded() {
    local name type build upgraded=0 voters=${export_conf[voters]}
    call_cluster members -status 'alive|failed' || return 1
    # A row starts like "server1  10.0.0.1:8301  alive  server  1.21.4+ent".
    while read -r name _ _ type build _; do
        [[ $type == server ]] || continue
        if is_older_version "${build%%[!0-9.]*}" "$version"; then
            obstacle="the servers must be upgraded first, and $name runs Consul $build"
            return 1
        fi
        upgraded=$((upgraded + 1))
    done <<<"$reply"
    obstacle="the servers must be upgraded first, and only $upgraded of them run Consul $version or later"
    ((upgraded > 0 && upgraded >= voters))
}

# Sets catalog_services and critical. The services come first, so that one that is just being registered with a
# critical check can't pass for healthy.
read_catalog() {
    local label value name=''
    reaches_leader || return 1
    call_cluster catalog services -node="${export_conf[node_name]}" || return 1
    catalog_services=()
    if [[ $reply && $reply != 'No services match'* ]]; then mapfile -t catalog_services <<<"$reply"; fi
    # Without a handler, `consul watch` prints its result once, as JSON with one key in each line.
    call_cluster watch -type=checks -state=critical || return 1
    critical=()
    # Split a line such as `"Node": "web1",` at its quotes. A check of the node has an empty ServiceName.
    while IFS='"' read -r _ label _ value _; do
        case $label in
            Node) name=$value ;;
            ServiceName) critical[$name/${value:-$NODE_CHECKS}]=1 ;;
        esac
    done <<<"$reply"
}

# As in Consul's DNS, an instance is healthy unless one of its own checks or of its node's checks is critical.
is_healthy_instance() {
    local node_name=$1 service_name=$2
    [[ ! ${critical[$node_name/$NODE_CHECKS]-} && ! ${critical[$node_name/$service_name]-} ]]
}

# Counts the other nodes that have the service, and those on which it is healthy. busy_node never counts as healthy.
count_other_instances() {
    local service_name=$1 busy_node=${2-} name
    reaches_leader || return 1
    call_cluster catalog nodes -service="$service_name" || return 1
    other_instances=0
    healthy_instances=0
    if [[ $reply == 'No nodes match'* ]]; then return 0; fi
    local rows=${reply#*$'\n'} # The first line has the headings.
    while read -r name _; do
        [[ $name != "${export_conf[node_name]}" ]] || continue
        other_instances=$((other_instances + 1))
        if [[ $name != "$busy_node" ]] && is_healthy_instance "$name" "$service_name"; then
            healthy_instances=$((healthy_instances + 1))
        fi
    done <<<"$rows"
}
