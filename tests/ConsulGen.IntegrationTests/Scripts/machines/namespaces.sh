# shellcheck shell=bash
# NamespaceMachines runs this script.
set -u
scratch=$1
declare -A nets=() agents=()
ip link set lo up
ip link add br0 type bridge
ip link set br0 up

machine() { # NAME ADDRESS
    local net root=$scratch/$1 address=("$2/32") family=-4
    # An IPv6 address can't be bound until its duplicate address detection has ended.
    [[ $2 != *:* ]] || address=("$2/128" nodad) family=-6
    unshare --net sleep infinity &
    net=$!
    until [[ $(readlink "/proc/$net/ns/net") != "$(readlink /proc/self/ns/net)" ]]; do sleep 0.02; done
    nets[$1]=$net
    ip link add "v$1" type veth peer name eth0 netns "$net"
    ip link set "v$1" master br0 up
    on "$1" ip link set lo up
    on "$1" ip link set eth0 up
    on "$1" ip addr add "${address[@]}" dev eth0
    on "$1" ip "$family" route add default dev eth0
    mkdir -p "$root"/{proc,dev,tmp}
    mount --rbind /proc "$root/proc"
    mount --rbind /dev "$root/dev"
}

on() { # MACHINE COMMAND...
    nsenter --net="/proc/${nets[$1]}/ns/net" "${@:2}"
}

agent() { # MACHINE PROGRAM BINARY ARGUMENT...
    local program=$scratch/$1/$2
    # Where it is mounted already, writing would be into the binary itself.
    if [[ ! -s $program ]]; then
        mkdir -p "${program%/*}"
        : >"$program"
        mount --bind "$3" "$program"
    fi
    exec {log}>>"$program.log"
    nsenter --net="/proc/${nets[$1]}/ns/net" chroot "$scratch/$1" "/$2" "${@:4}" >&"$log" 2>&1 &
    agents[$1]=$!
    exec {log}>&-
}

stop() { # MACHINE SIGNAL
    kill "-$2" "${agents[$1]}" 2>/dev/null
    wait "${agents[$1]}" 2>/dev/null
    return 0
}
