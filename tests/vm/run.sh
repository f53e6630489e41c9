#!/usr/bin/env bash
# Boots a throwaway copy of the machine from build.sh, and runs a command beside it, in a new network namespace.
#
#   tests/vm/run.sh DIRECTORY apparmor|selinux COMMAND...
#
# The machine is 10.0.0.1, and the namespace has 10.0.0.2 and 10.0.0.3. The command gets these variables:
#   VM_SSH_CONFIG  for `ssh -F "$VM_SSH_CONFIG" 10.0.0.1`
#   VM_FAMILY      the machine's os_family: debian or redhat
#   VM_RUN         a temporary directory. Its file `console` has what the machine prints.
# It needs root and the package qemu-system-x86, but no hardware virtualization. The emulation needs a core to itself.
set -euo pipefail

if [[ ${1-} != --in-namespace ]]; then exec unshare --net bash "$0" --in-namespace "$@"; fi
directory=$(realpath -- "${2:?Usage: run.sh DIRECTORY apparmor|selinux COMMAND...}")
security_module=$3
command=("${@:4}")

create_network() {
    ip link set lo up
    ip tuntap add tap0 mode tap
    ip address add 10.0.0.2/24 dev tap0
    ip address add 10.0.0.3/24 dev tap0
    ip link set tap0 up
}

write_ssh_config() {
    cat >"$VM_SSH_CONFIG" <<END
User root
IdentityFile "$directory/key"
BatchMode yes
ConnectTimeout 30
LogLevel ERROR
ServerAliveInterval 15
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
END
}

# With snapshot=on, the machine's changes go to a temporary file.
start_machine() {
    qemu-system-x86_64 -accel tcg -cpu qemu64 -m 1536 -nodefaults -display none \
        -kernel "$directory/kernel" -initrd "$directory/initrd" \
        -append "root=/dev/vda rw console=ttyS0 quiet mitigations=off audit=1 lsm=$security_module" \
        -drive "file=$directory/$security_module.img,format=raw,if=virtio,snapshot=on" \
        -netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile= \
        -device virtio-rng-pci -serial "file:$VM_RUN/console" &
    qemu_pid=$!
}

await_login() {
    local deadline=$((SECONDS + 900))
    until ssh -F "$VM_SSH_CONFIG" 10.0.0.1 true 2>/dev/null; do
        if ((SECONDS > deadline)) || ! kill -0 "$qemu_pid"; then
            tail -n 40 "$VM_RUN/console"
            echo 'The machine did not boot.' >&2
            exit 2
        fi
        sleep 3
    done
}

VM_RUN=$(mktemp -d)
export VM_RUN VM_SSH_CONFIG=$VM_RUN/ssh_config VM_FAMILY=debian
if [[ $security_module == selinux ]]; then VM_FAMILY=$(<"$directory/selinux.family"); fi
create_network
write_ssh_config
start_machine
trap 'kill "$qemu_pid"; rm -rf -- "$VM_RUN"' EXIT
await_login
"${command[@]}"
