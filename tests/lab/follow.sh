# shellcheck shell=bash disable=SC2013,SC2016
# Commands for a lab that do what the text of `consulgen plan` says, as a person would. They print what they run.
#
#   follow PLAN        does all steps, and waits for the expected results
#   roll_back HOST     does the rollbacks of these steps, the last one first, and checks the health on HOST
#   as_admin HOST CMD  runs a command with the management token

as_admin() {
    on "$1" "read -rs CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; set -o pipefail; ${*:2}" \
        <~/secrets/acl/dc1/management.token
}

follow() {
    local step
    rm -rf ~/steps && mkdir ~/steps && finished=()
    awk -v to="$HOME/steps/" '/^ +[0-9]+\. / { file = to ($1 + 0) } /^$/ { file = "" } file { print >file }' "$1"
    for ((step = 1; step <= $(find ~/steps -type f | wc -l); step++)); do do_step $step || return; done
}

do_step() { # NUMBER
    local host
    [[ " ${finished[*]} " != *" $1 "* ]] || return 0
    head -n 1 ~/steps/"$1"
    for host in $(hosts_of "$1"); do sed '1d; /^     Roll back/,$d' ~/steps/"$1" >~/lines && do_lines || return; done
    finished+=("$1")
}

roll_back() { # HOST
    local step host
    for step in $(printf '%s\n' "${finished[@]}" | tac); do
        for host in $(hosts_of "$step"); do
            sed -n '/^     Roll back/,$ { s/^     Roll back[^:]*: /$ /; p }' ~/steps/"$step" >~/lines
            do_lines || return
        done
        # "After each server, wait until the cluster is healthy."
        ! grep -q 'Failure Tolerance: [1-9]' ~/steps/"$step" ||
            wait_until "$1" 'sleep 5; consul operator autopilot state' 'Healthy: true, Failure Tolerance: 1' ||
            return
    done
}

hosts_of() { # STEP: "On c1, s[1:3] (dc1):" becomes c1 s1 s2 s3
    eval echo "$(sed -E '1!d; s/.*\. On (your machine.*)?//; s/^$/here/; s/\[([0-9]+):([0-9]+)\]/{\1..\2}/g
        s/ \(.*\)|[,:]//g' ~/steps/"$1")"
}

do_lines() { # of ~/lines, on $host
    local line lines step host=$host result=''
    mapfile -t lines < <(sed 's/^ *//' ~/lines)
    for line in "${lines[@]}"; do
        if [[ $line =~ ^Wait\ .*\ on\ (.*):$ ]]; then host=${BASH_REMATCH[1]}
        elif [[ $line =~ ^By\ hand:\ give\ the\ machine\ the\ address\ ([0-9.]+[0-9]) ]]; then
            on "$host" "ip -4 address flush dev eth0; ip address add ${BASH_REMATCH[1]}/32 dev eth0
                ip route replace default dev eth0"
        elif [[ $line =~ ^By\ hand:\ put\ the\ Consul\ (.*)\ binary\ at\ .([^\`]*) ]]; then
            on "$host" "install /dev/stdin ${BASH_REMATCH[2]}" <~/consul/"${BASH_REMATCH[1]}"/consul
        elif [[ $line == 'If it prints `leader = true`'* && $result == *true ]]; then
            for step in $(grep -o '[0-9]\+' <<<"$line"); do do_step "$step" || return; done
            [[ $line != *transfer-leader* ]] || as_admin "$host" consul operator raft transfer-leader || return
        elif [[ $line =~ ^\$\ (.*[^ ])\ +#\ (.*) ]]; then wait_until "$host" "${BASH_REMATCH[@]:1}" || return
        elif [[ $line == '$ '* ]]; then
            echo "$(date +%T) $host $line"
            if [[ $host == here ]]; then eval "${line#$ }" || return
            elif [[ $line == *'snapshot save'* ]]; then wait_until "$host" "${line#$ }" '' || return
            else result=$(as_admin "$host" "${line#$ }") || return; echo "$result"; fi
        fi
    done
}

wait_until() { # HOST COMMAND EXPECTED
    local result end=$((SECONDS + 600))
    echo "$(date +%T) $1 \$ $2   # $3"
    until result=$(as_admin "$1" "$2" 2>&1) && is_expected "$result" "$3"; do
        ((SECONDS < end)) || { echo "not the expected result: $result"; return 1; }
        sleep 1
    done
}

is_expected() { # RESULT EXPECTED
    case $2 in
        *' voter'*) [[ $(grep -cE ' (leader|follower) +true ' <<<"$1") == "${2%% *}" ]] ;;
        Healthy*) [[ $(head -n 2 <<<"$1" | xargs) == "${2/,/}" ]] ;;
        'a number'*) [[ $1 == *'= '[0-9]* ]] ;;
        'all alive'*) [[ $1 != *failed* ]] ;;
        *': alive at '*) grep -q " ${2##* }  *alive " <<<"$1" ;;
        *': alive'*) grep -q "^${2%%:*} .* alive " <<<"$1" ;;
    esac
}
