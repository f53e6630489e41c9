#!/usr/bin/env bash
# Starts a machine for each host of an inventory, with its own systemd, SSH and network, and a shell that reaches them.
# Everything is gone when the shell ends, also if something kills it. Needs root.
#
#   tests/lab/lab.sh INVENTORY [ARGUMENTS OF BASH]
#
# The shell is on a machine of its own, which reaches every host with `ssh root@ADDRESS`. It starts in the bundle's
# directory. Its home has the inventory ($INVENTORY), the Consul programs of CONSUL_BIN_DIR as ~/consul/VERSION/consul,
# and a team's Ansible inventory, ~/hosts.ini: a user with sudo, behind a bastion. CONSULGEN is the program to test;
# the default is the debug build. If the shell fails, the journals of the running hosts are saved below LAB_LOGS.
#
# A host has the programs of this machine, unless LAB_SYSTEMS names another root file system for it, as in
# LAB_SYSTEMS='server1=debian11 web1=rhel8'. make-roots.sh builds these in the directory LAB_ROOTS.
#
# Besides the usual commands there are:
#
#   deploy [OPTIONS]        prepare, apply, and check_promise if the run was complete
#   prepare                 builds the bundle and its secrets, and starts the machines of new hosts
#   launch COMMAND [OPTIONS]  runs consulgen apply, status, and so on, with these directories and $HOSTS or ~/hosts.ini
#   apply [OPTIONS]         launch apply --yes. The first run may start a new cluster.
#   playbook [OPTIONS]      the same with the playbook. It approves each change of the inventory, unless APPROVES is no.
#   check_promise           asks the hosts and the cluster whether they are what the bundle says: see promise.py
#   edit EXPRESSION...      changes the inventory with sed
#   api HOST PATH [OPTIONS] curl for /v1/PATH on a host, with the management token
#   serve_downloads         from now on, a deployment must download Consul, from a mirror on this machine
#   on HOST COMMAND         runs a command on a host, even if its network is cut
#   stop HOST, start HOST   shuts a host down, and starts it again from its disk
#   crash HOST              kills all its processes. Its disk loses nothing
#   use_real_disks HOST...  gives each an ext4 of its own, before the first start. The next four commands need that
#   cut_power HOST...       drops all that they haven't synced, and starts them again
#   make_read_only HOST, freeze HOST, thaw HOST, fill HOST   its disk refuses, delays, or has no room for writes
#   unplug HOST, plug HOST  cuts the network, and connects it again
#   add_host NAME ADDRESS   starts another machine, with a copy of the disk LAB_DISK if that is set
#   leader HOST             prints the server that leads, as the agent of a host knows it. Waits for an election
#   ask NAME COMMAND        repeats a command all the time, and notes when it succeeds
#   keep_closed HOST/PORT   makes `during` fail if it leaves this TCP port open to this machine
#   during EVENT COMMAND    runs a command that causes trouble, waits until all that `ask` repeats succeeds again, and
#                           prints the longest time without success: "EVENT: NAME 1.2 s, NAME 0.3 s"
set -uo pipefail
export LAB=/mnt
repository=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd)

# --- commands for scenarios ---

deploy() {
    prepare && apply "$@" || return
    [[ " $* " == *' --'@(check|limit)[\ =]* ]] || check_promise
}

apply() {
    local consent=()
    [[ -e $LAB/run/deployed ]] || consent=(--new-cluster)
    launch apply --yes "${consent[@]}" "$@" </dev/null || return
    [[ " $* " == *' --check '* ]] || touch "$LAB/run/deployed"
}

prepare() {
    local new=''
    note_inventory
    [[ -e $HOME/secrets ]] || new=--new-cluster
    consulgen build "$INVENTORY" -o "$HOME/bundles" --quiet && cd "$HOME"/bundles/* && start_hosts || return
    consulgen secrets "$INVENTORY" -o "$HOME/secrets" --quiet $new >/dev/null || return
    install -d -m 700 "$HOME/secrets"
    [[ -e $HOME/mirror ]] || copy_programs
}

playbook() {
    local consent=()
    [[ -e $LAB/run/deployed ]] || consent=(-e consulgen_new_cluster=true)
    [[ ${APPROVES-yes} != yes ]] || consent+=(-e "consulgen_approval=$(list_approvals)")
    ansible-playbook -i "${HOSTS:-$HOME/hosts.ini}" deploy/site.yml -e consulgen_secrets="$HOME/secrets" \
        -e consulgen_mirror=http://127.0.0.1:8099 "${consent[@]}" "$@" </dev/null || return
    [[ " $* " == *' --check '* ]] || touch "$LAB/run/deployed"
}

note_inventory() { sha256sum "$HOME"/bundles/*/deploy/source.json 2>/dev/null | cut -c 1-64 >>"$LAB/run/sources" || :; }

list_approvals() { # as `consulgen plan` prints them, from each earlier inventory to that of the bundle
    local deployed wanted
    note_inventory
    wanted=$(sha256sum deploy/source.json | cut -c 1-64)
    sort -u "$LAB/run/sources" | while read -r deployed; do
        printf %s "$deployed$wanted" | sha256sum | cut -c 1-12
    done | paste -sd ,
}

launch() ( # not in the bundle's directory, which a build replaces
    cd "$HOME" && consulgen "$1" "$INVENTORY" -o bundles --secrets secrets "${@:2}" \
        -- -i "${HOSTS:-hosts.ini}" -e consulgen_mirror=http://127.0.0.1:8099
)

check_promise() { python3 "$LAB/run/promise.py" "$(find_vendored_bundle)" "$HOME/secrets"; }

# Only a vendored bundle has each host's install.conf. This prints the current directory, or else a vendored build.
find_vendored_bundle() {
    local inventory=${INVENTORY%/*}/vendored.yml
    if compgen -G 'hosts/*/*/install.conf' >/dev/null || [[ ! -d hosts ]]; then echo "$PWD" && return; fi
    echo "{ extends: ${INVENTORY##*/}, name: ${PWD##*/}, deploy: { vendor: true } }" >"$inventory"
    consulgen build "$inventory" -o "$LAB/run/vendored" --quiet >/dev/null
    rm "$inventory"
    echo "$LAB/run/vendored/${PWD##*/}"
}

edit() { for expression; do sed -i -e "$expression" "$INVENTORY"; done; }

api() { # HOST PATH [OPTIONS OF curl]
    local header
    header="X-Consul-Token: $(cat "$HOME/secrets/management.token" 2>/dev/null || :)"
    on "$1" "curl -fsS -m 20 -H @- $(printf '%q ' "127.0.0.1:8500/v1/$2" "${@:3}")" <<<"$header"
}

copy_programs() { # faster than through SSH
    local conf version binary machine
    for conf in "$(find_vendored_bundle)"/hosts/*/*/install.conf; do
        [[ -e $conf ]] || continue
        version=$(sed -n 's/^version=//p' "$conf") binary=$(sed -n 's/^binary=//p' "$conf")-$version
        machine=$(grep -lFx "$(sed -n 's/^address=//p' "$conf")" "$LAB"/run/*.address) machine=${machine##*/}
        [[ ! $version || ! -e $LAB/run/${machine%.address}.pid || ! -e $HOME/consul/$version ]] ||
            on "${machine%.address}" \
                "[[ -e $binary ]] || { install -D -m 755 /dev/stdin $binary && sync -f $binary; }" \
                <"$HOME/consul/$version/consul" || return
    done
}

serve_downloads() {
    local version name
    for version in $(cd "$HOME/consul" && echo *); do
        name=$HOME/mirror/$version/consul_$version
        mkdir -p "${name%/*}"
        python3 -c 'import sys, zipfile; zipfile.ZipFile(sys.argv[1], "w").write(sys.argv[2], "consul")' \
            "${name}_linux_$(dpkg --print-architecture).zip" "$HOME/consul/$version/consul"
        (cd "${name%/*}" && sha256sum -- *.zip >"${name}_SHA256SUMS")
    done
    python3 -m http.server --bind 127.0.0.1 --directory "$HOME/mirror" 8099 &>"$LAB/run/mirror.log" &
    until curl -so /dev/null 127.0.0.1:8099; do sleep 0.1; done
}

on() { # HOST COMMAND
    nsenter --target "$(<"$LAB/run/$1.pid")" --mount --pid --net --uts --ipc --cgroup --root --wd \
        env -i HOME=/root LANG=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin bash -c "cd; ${*:2}"
}

unplug() { ip link set "$(<"$LAB/run/$1.port")" down; }
plug() { ip link set "$(<"$LAB/run/$1.port")" up; }

crash() { power_off "$1" KILL; }
stop() { power_off "$1" RTMIN+4; }

use_real_disks() { # HOST...
    local host
    mkdir -p "$LAB/images"
    for host; do
        stop "$host" && truncate -s 1500M "$LAB/images/$host" && mkfs.ext4 -q -m 0 -F "$LAB/images/$host" || return
        mv "$LAB/$host" "$LAB/$host.old" && mkdir "$LAB/$host" && mount_disk "$host" || return
        cp -a "$LAB/$host.old/." "$LAB/$host" && rm -rf "${LAB:?}/$host.old" || return
        sync -f "$LAB/$host" && start "$host" || return
    done
}

mount_disk() { mount -o loop,errors=remount-ro "$LAB/images/$1" "$LAB/$1"; } # HOST

# EXT4_IOC_SHUTDOWN without a flush of the journal: the file system writes nothing more, whatever is in memory.
cut_power() { # HOST...
    local host
    python3 -c 'import fcntl, os, struct, sys
for path in sys.argv[1:]: fcntl.ioctl(os.open(path, os.O_RDONLY), 0x8004587D, struct.pack("I", 2))' "${@/#/$LAB/}"
    for host; do kill -KILL "$(<"$LAB/run/$host.pid")"; done
    for host; do power_off "$host"; done
    for host; do mount_again "$host" && boot "$host" || return; done
    for host; do wait_for "$host" || return; done
}

mount_again() { # HOST that is off
    until umount "$LAB/$1" 2>/dev/null; do sleep 0.1; done
    # Other hosts can still have the dead file system mounted. A copy gets a new one.
    cp --sparse=always "$LAB/images/$1" "$LAB/images/copy" && mv "$LAB/images/copy" "$LAB/images/$1" && mount_disk "$1"
}

make_read_only() { sync -f "$LAB/$1" && mount -o remount,abort "$LAB/$1"; } # HOST: as ext4 does after an I/O error
freeze() { fsfreeze --freeze "$LAB/$1"; }
thaw() { fsfreeze --unfreeze "$LAB/$1"; }

fill() { # HOST: rm /filler there undoes it
    fallocate --length 2G "$LAB/$1/filler" 2>/dev/null || :
    dd if=/dev/zero of="$LAB/$1/filler" bs=512 oflag=append conv=notrunc &>/dev/null || :
}

power_off() { # HOST [SIGNAL]: without one, it waits until the host has shut down by itself
    local pid
    pid=$(<"$LAB/run/$1.pid") && { [[ ! ${2-} ]] || kill -s "$2" "$pid"; }
    while [[ -d /proc/$pid ]]; do sleep 0.05; done
    rm "$LAB/run/$1.pid"
    ip link delete "$(<"$LAB/run/$1.port")"
    ip netns delete "$1"
}

start() { boot "$1" && wait_for "$1"; }

wait_for() { # HOST: until it accepts commands
    for _ in {1..600}; do
        [[ -d /proc/$(<"$LAB/run/$1.pid") ]] || break
        # shellcheck disable=SC2016 # the host expands it
        [[ $(<"/proc/$(<"$LAB/run/$1.pid")/comm") != systemd ]] ||
            ! on "$1" 'systemctl is-active ssh && [[ $(systemctl is-system-running) != starting ]]' &>/dev/null ||
            return 0
        sleep 0.1
    done
    echo "$1 does not start. $(<"$LAB/run/$1.log")" >&2
    return 1
}

boot() {
    local name=$1 port address family prefix unshare pid wan system cgroup=$LAB/run/cgroup/consulgen-lab-$LAB_ID/$1
    port=$(<"$LAB/run/$name.port") address=$(<"$LAB/run/$name.address") system=$(root_of "$name")
    if [[ $address == *:* ]]; then family=-6 prefix='128 nodad'; else family=-4 prefix=32; fi
    ip netns add "$name"
    ip link add "$port" type veth peer name eth0 netns "$name"
    ip link set "$port" master lab up
    ip -n "$name" link set lo up
    # After a reboot, its neighbors still know the old hardware address.
    ip -n "$name" link set eth0 address "$(printf '02:00:00:00:00:%02x' "${port#lab}")" up
    # shellcheck disable=SC2086 # the prefix has an option
    ip -n "$name" address add "$address"/$prefix dev eth0
    ip -n "$name" "$family" route add default dev eth0
    # Other datacenters know such a host by an address that a router translates.
    if wan=$(grep -rhoPs '"?advertise_addr_wan"? *[=:] *"\K[0-9.]+' "$LAB/run/$name.files" | grep -vFx "$address"); then
        ip -n "$name" address add "$wan/32" dev eth0
        printf 'table ip router {\nchain %s {\ntype nat hook %s priority -100\nip daddr %s dnat to %s\n}\n}\n' \
            in prerouting "$wan" "$address" out output "$wan" "$address" | nsenter --net="/run/netns/$name" nft -f -
    fi
    mkdir -p "$cgroup"
    (
        echo "$BASHPID" >"$cgroup/cgroup.procs"
        exec nsenter --net="/run/netns/$name" \
            unshare --mount --pid --cgroup --uts --ipc --propagation private --fork --kill-child \
            env -i container=lab PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
            bash -c "$first_process" bash "$LAB/$name" "$name" "$system"
    ) </dev/null &>"$LAB/run/$name.log" &
    unshare=$!
    until read -r pid _ < <(cat "/proc/$unshare/task/$unshare/children" && echo) && [[ $pid ]]; do
        [[ -d /proc/$unshare ]] || { cat "$LAB/run/$name.log"; return 1; }
        sleep 0.02
    done
    echo "$pid" >"$LAB/run/$name.pid"
}

leader() { # HOST
    local address
    for _ in {1..60}; do
        address=$(on "$1" 'curl -sf -m 5 127.0.0.1:8500/v1/status/leader' || :) address=${address#\"}
        ! awk -v address="${address%:*}" '$1 == address { print $2; found = 1; exit } END { exit !found }' /etc/hosts ||
            return 0
        sleep 0.5
    done
    return 1
}

ask() { # NAME COMMAND...
    while :; do
        ! "${@:2}" &>/dev/null || date +%s%N >>"$LAB/run/$1.answers"
        sleep 0.2
    done &
}

keep_closed() { printf '%s\n' "$@" >>"$LAB/run/closed"; }

list_open_ports() { # of those that must stay closed
    # shellcheck disable=SC2016 # another shell expands it
    [[ ! -e $LAB/run/closed ]] ||
        xargs -a "$LAB/run/closed" -n 1 -P 0 timeout 1 bash -c ': <>"/dev/tcp/$0" && echo "$0"' 2>/dev/null || :
}

during() { # EVENT COMMAND...
    local start name open text=''
    start=$(date +%s%N)
    "${@:2}" &>"$LAB/run/event" || { cat "$LAB/run/event"; echo "$1: this failed"; return 1; }
    sleep 3
    for name in "$LAB"/run/*.answers; do
        for _ in {1..60}; do
            (($(tail -n 1 "$name") < $(date +%s%N) - 2000000000)) || break
            sleep 1
        done
        text+=", $(basename "$name" .answers) $(awk -v start="$start" -v now="$(date +%s%N)" '
            $1 >= start && last && $1 - last > most { most = $1 - last } { last = $1 }
            END { if (now - last > most) most = now - last; printf "%.1f s", most / 1e9 }' "$name")"
    done
    echo "$1: ${text#, }"
    open=$(list_open_ports)
    [[ ! $open ]] || { echo "$1: these ports are open: $open"; return 1; }
}

root_of() { # HOST: its root file system. Empty for that of this machine.
    local pair
    for pair in ${LAB_SYSTEMS-}; do
        [[ ${pair%=*} != "$1" ]] || echo "${LAB_ROOTS:?}/${pair#*=}"
    done
}

list_service_ports() { # FILES. Services with a token are in secrets.json, where sidecars are indented further.
    grep -rhoPs '^ *"?port"? *[=:] *\K[0-9]+' "$1"/etc/*/service* || :
    grep -oPs '^ {6}"port": \K[0-9]+' "$1/../secrets.json" || :
}

add_host() { add_machine "$@" && wait_for "$1"; }

add_machine() { # NAME ADDRESS [FILES]
    local root=$LAB/$1 ports number system
    number=$(find "$LAB/run" -name '*.port' | wc -l)
    echo "lab$number" >"$LAB/run/$1.port"
    echo "$2" >"$LAB/run/$1.address"
    echo "$2 $1" >>/etc/hosts
    echo "$1 ansible_host=$2" >>"$HOME/hosts.ini"
    ln -s "${3:-/nothing}" "$LAB/run/$1.files"
    system=$(root_of "$1")
    [[ -d $LAB/run/system-${system##*/} ]] || make_system "$system"
    cp -a --reflink=auto "${LAB_DISK:-$LAB/run/system-${system##*/}}/." "$root"
    echo "$1" >"$root/etc/hostname"
    # Something that answers the health checks of its services.
    ports=$(list_service_ports "${3:-/nothing}" | sort -u | sed 's/.*/listen &;/')
    printf '%s\n' 'pid /run/services.pid; error_log /dev/null; daemon off; events {}' \
        "http { access_log off; server { $ports location / { return 200; } } }" >"$root/etc/services.nginx"
    [[ ! $ports ]] || ln -s ../services.service "$root/etc/systemd/system/multi-user.target.wants"
    # What Debian starts when it installs the package.
    if [[ -e ${3:-/nothing}/etc/firewalld ]]; then
        ln -s /lib/systemd/system/firewalld.service "$root/etc/systemd/system/multi-user.target.wants"
    fi
    if grep -qs '^service_manager=.*supervisor' "${3:-/nothing}/../install.conf"; then
        ln -s /lib/systemd/system/supervisor.service "$root/etc/systemd/system/multi-user.target.wants"
    fi
    boot "$1"
}

start_hosts() { # that the bundle has, and that have no machine yet
    local conf name address new=()
    for conf in "$(find_vendored_bundle)"/hosts/*/*/install.conf; do
        [[ -e $conf ]] || continue
        name=${conf%/install.conf} name=${name##*/}
        address=$(sed -n 's/^address=//p' "$conf")
        # Two agents can share a machine.
        ! grep -qsFx "$address" "$LAB"/run/*.address || continue
        [[ ! -e $LAB/run/$name.address ]] || name+=-$(date +%s) # The host has moved to a new machine.
        add_machine "$name" "$address" "${conf%/install.conf}/rootfs"
        new+=("$name")
    done
    for name in "${new[@]}"; do wait_for "$name" || return; done
}

# --- a machine ---

# Runs as its first process. A machine has the programs of the root file system $3; what it writes stays on its disk.
# shellcheck disable=SC2016 # another shell expands it
export first_process='
set -e
cd "$1"
hostname "$2"
mount --bind . .
cd "$1"
mount -t overlay overlay -o "lowerdir=$3/usr,upperdir=$1/disk/usr,workdir=$1/disk/work" usr
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 none sys/fs/cgroup
mount -t tmpfs tmpfs run
cat proc/sys/kernel/random/uuid >run/boot_id
mount --bind run/boot_id proc/sys/kernel/random/boot_id
mount -t tmpfs tmpfs dev
mkdir dev/{pts,shm}
mount -t devpts -o newinstance,ptmxmode=0666,mode=0620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
for i in null zero full random urandom tty; do touch "dev/$i" && mount --bind "/dev/$i" "dev/$i"; done
mknod dev/console c 1 3 # A getty changes its mode, so it is a node of its own, and not the /dev/null of this machine.
mkdir run/old
pivot_root . run/old
umount -l /run/old
exec /usr/lib/systemd/systemd --system --unit=multi-user.target --show-status=no
'

# A disk that all machines start with: what a new Debian machine has, and nothing of Consul.
make_system() { # ROOT FILE SYSTEM
    local root=$LAB/run/system-${1##*/} i
    mkdir -p "$root"/{usr,proc,sys,run,dev,root/.ssh,tmp,opt,srv,home,disk/{usr/local/{bin,sbin,lib,share},work}}
    mkdir -p "$root"/var/{cache,spool,tmp,log/{nginx,supervisor},lib/{nginx,haproxy}}
    # This machine's /usr/local must not show through.
    python3 -c 'import os, sys; os.setxattr(sys.argv[1], "trusted.overlay.opaque", b"y")' "$root/disk/usr/local"
    chmod 1777 "$root"/{tmp,var/tmp}
    for i in bin sbin lib lib64; do [[ ! -e $1/$i ]] || ln -s "usr/$i" "$root/$i"; done
    ln -s ../run "$root/var/run"
    cp -a "$1/etc" "$root"
    cd "$root/etc" || return
    rm -rf systemd/system machine-id fstab resolv.conf consul* nginx/{stream.d,modules-enabled/*consul*} \
        ssh/ssh_host_* unbound/unbound.conf.d/root-auto-trust-anchor-file.conf
    mkdir -p systemd/system/multi-user.target.wants supervisord.d
    touch machine-id fstab
    [[ -e hosts ]] || echo '127.0.0.1 localhost' >hosts # as a distribution's installer does
    printf 'nameserver %s\n' 127.0.0.1 127.0.0.53 >resolv.conf # where the resolvers of dns_forward listen
    sed -i '/^consul:/d; /^prometheus:/d' passwd group shadow gshadow
    sed -i 's/^root:[^:]*:/root:*:/' shadow
    # What a machine without hardware, users at a screen, and a clock of its own does not need.
    for i in systemd-{udevd,udev-trigger,hwdb-update,binfmt,modules-load,firstboot,repart}.service \
        systemd-{update-utmp,random-seed,logind}.service systemd-{udevd-control,udevd-kernel}.socket \
        getty.target dev-hugepages.mount dev-mqueue.mount \
        sys-{kernel-{config,debug,tracing},fs-fuse-connections}.mount proc-sys-fs-binfmt_misc.automount; do
        ln -s /dev/null "systemd/system/$i"
    done
    # Each reload of systemd would run these programs, and no host needs them.
    mkdir -p systemd/system-generators
    for i in "$1"/usr/lib/systemd/system-generators/*; do ln -sf /dev/null "systemd/system-generators/${i##*/}"; done
    printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/nginx -c /etc/services.nginx' >systemd/system/services.service
    ln -s /lib/systemd/system/ssh.service systemd/system/multi-user.target.wants
    printf '%s\n' 'UsePAM no' 'UseDNS no' 'PermitRootLogin prohibit-password' >ssh/sshd_config.d/lab.conf
    # Copying Consul to a host would take most of its processor time.
    printf '%s\n' 'Compression no' 'Ciphers aes128-gcm@openssh.com' >>ssh/sshd_config.d/lab.conf
    echo 'KexAlgorithms curve25519-sha256' >>ssh/sshd_config.d/lab.conf # The default makes each login much slower.
    ssh-keygen -q -t ed25519 -N '' -f ssh/ssh_host_ed25519_key
    [[ ! -e supervisor/supervisord.conf ]] ||
        sed -i 's|^files *=.*|files = conf.d/*.conf ../supervisord.d/*.ini|' supervisor/supervisord.conf
    cp "$HOME/.ssh/id_ed25519.pub" "$root/root/.ssh/authorized_keys"
    echo 'deploy:x:4242:4242::/home/deploy:/bin/sh' >>passwd
    echo 'deploy:x:4242:' >>group
    echo 'deploy:*:19000::::::' >>shadow
    # Root's umask must make no difference.
    printf '%s\n' 'Defaults !fqdn, umask=0077' 'deploy ALL=(ALL) NOPASSWD: ALL' >sudoers.d/deploy
    install -d -o 4242 -g 4242 -m 700 "$root"/home/deploy{,/.ssh}
    install -o 4242 -g 4242 -m 600 "$HOME/.ssh/id_ed25519.pub" "$root/home/deploy/.ssh/authorized_keys"
    cd "$OLDPWD" || return
}

# --- the lab ---

# Control groups outlive a lab that was killed.
remove_control_groups() {
    local group
    for group in /sys/fs/cgroup{,/unified}/consulgen-lab-*; do
        [[ ! -d $group || (-d /proc/${group##*-} && ${group##*-} != "$$") ]] ||
            find "$group" -depth -type d -exec rmdir {} +
    done
}

save_journals() { # DIRECTORY
    local file host
    mkdir -p "$1"
    for file in "$LAB"/run/*.pid; do
        host=$(basename "$file" .pid)
        timeout 20 bash -c "on $host journalctl --no-pager --output short-precise" >"$1/$host.log" 2>&1
    done
    echo "The journals of the hosts are in $1." >&2
}

if [[ ! ${LAB_ID-} ]]; then
    [[ $EUID == 0 && $# != 0 ]] || { sed -n '2,/^set/s/^# \?//p' "$0" >&2; exit 2; }
    remove_control_groups
    LAB_ID=$$ setpriv --pdeathsig KILL \
        unshare --mount --pid --net --propagation private --fork --kill-child --mount-proc "$0" "$@"
    code=$?
    remove_control_groups
    exit $code
fi

input=$(realpath -- "$1") && shift
mount -t tmpfs -o mode=755 tmpfs "$LAB"
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p "$LAB"/{home/{.ssh,consul,bin},run/cgroup}
mount -t cgroup2 none "$LAB/run/cgroup"
export HOME=$LAB/home PATH=$LAB/home/bin:$PATH
export ANSIBLE_TIMEOUT=40 # On a busy machine, a login through the bastion can take longer than ten seconds.
unset PYTHONDONTWRITEBYTECODE # On the machines of users, Ansible leaves Python's caches in a vendored bundle.
umask 022
ssh-keygen -q -t ed25519 -N '' -f "$HOME/.ssh/id_ed25519"
make_system '' # before the next lines change /etc
cp /etc/passwd /etc/hosts "$LAB/run"
# ssh looks for its files where /etc/passwd says.
sed -i "s|^\(root:.*\):[^:]*:\([^:]*\)$|\1:$LAB/home:\2|" "$LAB/run/passwd"
mount --bind "$LAB/run/passwd" /etc/passwd
mount --bind "$LAB/run/hosts" /etc/hosts
printf '%s\n' 'StrictHostKeyChecking accept-new' 'LogLevel ERROR' >"$HOME/.ssh/config"
# By default, Ansible looks for a result 1,000 times a second, which takes the processor from the hosts.
printf '%s\n' '[defaults]' 'internal_poll_interval = 0.05' >"$HOME/.ansible.cfg"
for i in "${CONSUL_BIN_DIR:-/nothing}"/*/consul; do
    [[ ! -e $i ]] || ln -s "$(dirname -- "$i")" "$HOME/consul/"
done
if [[ ${CONSULGEN-} ]]; then
    ln -s "$(realpath -- "$CONSULGEN")" "$HOME/bin/consulgen"
else
    program=$repository/artifacts/bin/ConsulGen.Cli/debug/consulgen.dll
    printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' "$program" >"$HOME/bin/consulgen"
    chmod 755 "$HOME/bin/consulgen"
fi
cp "$repository/tests/lab/promise.py" "$LAB/run"
printf '%s\n' '[all:vars]' 'ansible_user=deploy' "ansible_ssh_common_args='-J deploy@10.255.255.253'" \
    '[consul_servers]' >"$HOME/hosts.ini"

export INVENTORY=$HOME/${input##*/}
cp -r -- "$input" "$INVENTORY"
# Some scenarios run the playbook or install.sh of the bundle.
if [[ -f $INVENTORY ]] && ! grep -q '^deploy:' "$INVENTORY"; then
    sed -i '/^datacenters:/i deploy: { vendor: true }' "$INVENTORY"
fi
consulgen build "$INVENTORY" -o "$HOME/bundles" --quiet || exit
cd "$HOME"/bundles/* || exit

ip link set lo up
ip link add lab type bridge
ip link set lab up
ip address add 10.255.255.254/32 dev lab
ip route add default dev lab
export -f deploy apply start_hosts add_host add_machine on unplug plug crash stop power_off start boot wait_for
export -f leader ask keep_closed list_open_ports during prepare playbook check_promise edit api copy_programs
export -f find_vendored_bundle use_real_disks mount_disk mount_again cut_power make_read_only freeze thaw fill
export -f note_inventory list_approvals serve_downloads root_of make_system launch list_service_ports
add_machine bastion 10.255.255.253 && start_hosts && wait_for bastion || exit
bash "$@" || {
    code=$?
    if [[ ${LAB_LOGS-} ]]; then save_journals "$LAB_LOGS/$LAB_ID"; fi
    exit $code
}
