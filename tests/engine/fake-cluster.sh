# shellcheck shell=bash disable=SC1090,SC2034,SC2154 # The variables belong to install.sh.
# Usage: bash fake-cluster.sh COMMANDS, in the directory with the parts of install.sh
# Runs the commands with the functions of install.sh, on the node "own" of a made-up cluster. `sleep` only advances the
# clock. The lab's scenarios pull.sh and puppet.sh have real agents.
set -euo pipefail
shopt -s extglob nullglob
for part in *.sh; do
    if [[ $part != install.sh ]]; then source "./$part"; fi
done
exec 3>&2
unset SECONDS # This makes it an ordinary variable.
SECONDS=0

# The cluster, which the commands change.
instances=(own/web other/web)
failing=() # NODE/SERVICE, or NODE/ for a check of the node
autopilot_state=''
member_count=3
has_leader=1 # Without one, the catalog still answers, as with discovery_max_stale.
declare -A holder_of=([own]='' [other]='') index_of=([own]=1 [other]=1) # the lock of this role, and of the other

role=client
data_dir=/nonexistent
conf[api]=http://localhost
installed=([api]=http://localhost [version]='')
export_conf=([node_name]=own [lock]=own [other_lock]=other [voters]=3)

# The commands can replace this function, to change the cluster over time.
after_sleep() { :; }

sleep() {
    SECONDS=$((SECONDS + $1))
    after_sleep
}

call_cluster() {
    local item
    reply=''
    if [[ $* == "${ASK_LEADER[*]}" ]]; then
        obstacle='no leader'
        [[ $has_leader ]]
        return
    fi
    case "$1 ${2-}" in
        'kv get') printf -v reply 'ModifyIndex %s\nValue %s' "${index_of[$4]}" "${holder_of[$4]}" ;;
        'kv put')
            [[ $4 == "-modify-index=${index_of[$6]}" ]] || return 1
            holder_of[$6]=${7-}
            index_of[$6]=$((${index_of[$6]} + 1))
            ;;
        'members ') reply=$(echo 'Node Address' && seq "$member_count") ;;
        'operator autopilot') reply=$autopilot_state ;;
        'catalog services')
            for item in "${instances[@]}"; do
                if [[ $item == own/* ]]; then reply+=${reply:+$'\n'}${item#*/}; fi
            done
            ;;
        'catalog nodes')
            reply='Node ID'
            for item in "${instances[@]}"; do
                if [[ $3 == "-service=${item#*/}" ]]; then reply+=$'\n'${item%/*}; fi
            done
            ;;
        'watch -type=checks')
            for item in "${failing[@]}"; do
                reply+="\"Node\": \"${item%/*}\","$'\n'"\"ServiceName\": \"${item#*/}\","$'\n'
            done
            ;;
        *) exit 2 ;;
    esac
}

# Runs the command, and prints the seconds so far, and "yes" or the obstacle.
decide() {
    if "$@"; then obstacle=yes; fi
    echo "$SECONDS $obstacle"
}

eval "$1"
