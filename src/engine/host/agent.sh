# Sends requests to the local agent with the command `consul`, and implements the subcommand ping.
#
# Globals read: conf (install.conf), installed (the record of the last run), binary, config_dir, role, service

# Only the leader answers this command. It lists no keys, and needs no token. The catalog proves nothing, because
# `discovery_max_stale` lets any server answer for it.
readonly ASK_LEADER=(kv get -keys consulgen/ping/)

declare -A agent_api=() # how to reach the running agent: the keys api, ca, cert, key and binary of install.conf

# Usage: select_agent_api MAP
# Takes agent_api from the settings that the agent runs with: those of the record, until it has loaded new files.
select_agent_api() {
    local -n api_settings=$1
    local key
    for key in api ca cert key binary; do
        agent_api[$key]=${api_settings[$key]-}
    done
}

# Usage: [CONSUL_HTTP_TOKEN=TOKEN] call_agent SECONDS ARGUMENT...
# Runs `consul ARGUMENT...` against the agent, and prints its output and its errors. Returns 124 after the timeout.
call_agent() {
    local seconds=$1 program=$binary ca_variable=CONSUL_CACERT
    if [[ ! -x $program ]]; then program=${agent_api[binary]-}; fi # The change may move the binary.
    [[ ${agent_api[api]-} && -x $program ]] || return 1
    if [[ -d ${agent_api[ca]} ]]; then ca_variable=CONSUL_CAPATH; fi
    # sudo can set http_proxy, and Consul skips a proxy only for loopback. Go prefers NO_PROXY to no_proxy.
    env CONSUL_HTTP_ADDR="${agent_api[api]}" "$ca_variable=${agent_api[ca]}" CONSUL_CLIENT_CERT="${agent_api[cert]}" \
        CONSUL_CLIENT_KEY="${agent_api[key]}" NO_PROXY='*' timeout "$seconds" "$program" "${@:2}" 2>&1
}

# Prints the token with which the agent updates the catalog, or nothing if its installed files have none.
read_installed_agent_token() {
    read_installed_token agent default
}

# Usage: read_installed_token NAME...
# Prints the first of these tokens that the agent's installed files have.
read_installed_token() {
    local name file text pattern
    for name; do
        # This matches `tokens { NAME = "TOKEN"` in HCL, and the same in JSON.
        pattern='tokens"?[ :=]*\{[^}]*[[:space:]"]'$name'"? *[:=] *"([^"]+)"'
        for file in "$config_dir"/{secrets.json,consul.hcl,consul.json}; do
            read_text "$file" text
            if [[ $text =~ $pattern ]]; then
                echo "${BASH_REMATCH[1]}"
                return
            fi
        done
    done
}

# Prints what Consul knows about the token. If Consul rejects it, prints the error and returns false.
read_token_details() {
    local token=$1
    CONSUL_HTTP_TOKEN=$token call_agent 20 acl token read -self
}

# Asks the leader through the agent.
run_ping() {
    local answer status=0
    if [[ $role == load_balancer ]]; then
        ping_load_balancer
        return
    fi
    if [[ ! ${installed[node]-} ]]; then select_agent_api conf; fi # Another tool has installed the files.
    answer=$(call_agent 20 "${ASK_LEADER[@]}") || status=$?
    # With `enable_key_list_policy`, the leader denies that. Old versions don't say whether it has rejected the token
    # instead, so the catalog must tell.
    if [[ $answer == *'response code: 403'* ]]; then
        status=0
        answer=$(call_agent 20 catalog services) || status=$?
    fi
    if [[ $status == 0 ]]; then
        report reaches_servers yes
        require_valid_agent_token
        report_summary 'reaches the servers'
    elif [[ $status == 124 || $answer == *'response code: 500'* ]]; then
        report reaches_servers no
        report_summary 'its agent gets no answer from the servers'
        exit $EXIT_DIFFERS
    else
        report reaches_servers unknown
        if [[ $answer == *'ACL not found'* ]]; then require_valid_agent_token; fi
        report_summary "can't query its agent"
        exit $EXIT_DIFFERS
    fi
}

ping_load_balancer() {
    if ! is_listening; then
        report_summary "$service doesn't listen on all of its ports: ${conf[listens]//$'\n'/, }"
        exit $EXIT_DIFFERS
    fi
    report_summary "$service listens on its ports"
}

# An agent without a valid token stays alive, but the catalog gets none of its changes.
# So if a token is installed and ACLs are enabled, this exits with EXIT_DIFFERS unless Consul accepts the token.
require_valid_agent_token() {
    local token answer
    token=$(read_installed_agent_token)
    [[ $token ]] || return 0
    if answer=$(read_token_details "$token"); then return; fi
    if [[ $answer == *'ACL support disabled'* ]]; then
        return
    elif [[ $answer == *'response code: 403'* ]]; then
        report_summary "Consul rejects the agent's token. Run 'consulgen apply', and install this host's latest files."
    else
        report_summary "can't tell whether Consul accepts the agent's token"
    fi
    exit $EXIT_DIFFERS
}
