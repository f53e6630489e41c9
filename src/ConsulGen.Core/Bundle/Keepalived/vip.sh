# shellcheck shell=bash disable=SC2154 # the lines above assign address and password_file
conf=/run/consul-vip.conf

prepare() {
    local link
    link=$(ip -o addr show to "$address" | awk '{ print $2; exit }')
    [[ $link ]] || { echo "consul-vip: no interface has the address $address" >&2; exit 1; }
    [[ ! $password_file || -s $password_file ]] ||
        { echo "consul-vip: $password_file is missing or empty" >&2; exit 1; }
    umask 077
    {
        printf 'interface %s\n' "$link"
        # keepalived sends these eight characters unencrypted, so use a hash of the secret.
        if [[ $password_file ]]; then
            printf 'authentication {\n    auth_type PASS\n    auth_pass %.8s\n}\n' \
                "$(printf '%s' "$(<"$password_file")" | sha256sum)"
        fi
    } >"$conf"
}

check() { # LISTENER PORT: does the proxy reach an agent that works?
    local tries=3 end=$((SECONDS + 8)) status
    [[ ${2-} ]] || return 0
    trap '' PIPE # the proxy may close the connection at once
    while :; do
        status=0
        ask "$@" || status=$?
        case $status in
            0) return 0 ;;
            # An election takes a few seconds. Moving the address would not make it shorter.
            2) ((SECONDS < end)) || return 1; sleep 1 ;;
            # Each connection can reach another agent, and one that works is enough.
            *) ((--tries > 0)) || return 1 ;;
        esac
    done
}

ask() { # LISTENER PORT: 1 if no agent answers, 2 if the agent has no leader
    local answer host=$address
    if [[ $1 == https ]] && command -v openssl >/dev/null; then
        # The agent shows its certificate first, even if it rejects a caller without one.
        [[ $address != *:* ]] || host=[$address]
        answer=$(timeout 4 openssl s_client -connect "$host:$2" </dev/null) || :
        [[ $answer == *'BEGIN CERTIFICATE'* ]]
        return
    fi
    exec 3<>"/dev/tcp/$address/$2" || return 1
    if [[ $1 == http ]]; then
        printf 'GET /v1/status/leader HTTP/1.0\r\n\r\n' >&3 || return 1
        answer=$(timeout 2 cat <&3) || :
        [[ $answer == HTTP/* ]] || return 1
        # An agent with too many connections still serves those it has.
        [[ ${answer##*$'\n'} =~ ^\".+:[0-9]+\" || $answer == *'too many concurrent'* ]] || return 2
    else
        # A proxy without a backend closes the connection at once. Otherwise the read times out.
        IFS= read -r -t 1 -N 1 <&3 || [[ $? -gt 128 ]]
    fi
} 2>/dev/null

set -euo pipefail
case ${1-} in
    prepare) prepare ;;
    check) check "${@:2}" ;;
    *) echo "Usage: consul-vip prepare | check LISTENER PORT" >&2; exit 2 ;;
esac
