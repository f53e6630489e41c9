# shellcheck shell=bash
# Functions for the scenarios that run beside the virtual machine:
#
#   CONSUL=BINARY tests/vm/run.sh DIRECTORY apparmor|selinux tests/vm/scenarios/NAME.sh
#
# CONSULGEN is the program to test, by default the debug build.
# A scenario stops at the first thing that is wrong, and then prints what the machine has logged.
set -euo pipefail
: "${CONSUL:?Name a binary of Consul.}" "${VM_RUN:?Use run.sh.}"
debug_build=$(realpath -m "${BASH_SOURCE[0]%/*}/../../../artifacts/bin/ConsulGen.Cli/debug/consulgen.dll")
version=$("$CONSUL" version | sed -n '1s/^Consul v\([0-9.]*\).*/\1/p')
mkdir "$VM_RUN/work"
cd "$VM_RUN/work"

consulgen() {
    if [[ ${CONSULGEN-} ]]; then command "$CONSULGEN" "$@"; else dotnet "$debug_build" "$@"; fi
}

vm() {
    ssh -F "$VM_SSH_CONFIG" 10.0.0.1 "$@"
}

step() {
    printf '%4d s  %s\n' "$SECONDS" "$*"
}

# Prints what SELinux or AppArmor has denied to the programs that we configure.
list_denials() {
    local programs='consul[^"]*|nginx|haproxy|keepalived[^"]*|dnsmasq|unbound|nft'
    vm "grep -aE 'avc: +denied|apparmor=\"DENIED\"' /var/log/audit/audit.log" | grep -E "comm=\"($programs)\"" || true
}

fail() {
    vm 'systemctl --failed --no-legend; journalctl -b -n 40 --no-pager -u "consul*" -u nginx' ||
        tail -n 40 "$VM_RUN/console"
    list_denials | tail -n 20
    echo "FAILED: $*"
    exit 1
}

# Usage: await DESCRIPTION COMMAND...
# Emulation is slow, so each thing may take five minutes.
await() {
    local description=$1 deadline=$((SECONDS + 300))
    until "${@:2}" &>/dev/null; do
        ((SECONDS < deadline)) || fail "$description"
        sleep 3
    done
}

await_end_of_boot() {
    vm 'timeout 600 systemctl is-system-running --wait' >/dev/null || true
}

has_other_boot_id() {
    local old=$1 new
    new=$(vm 'cat /proc/sys/kernel/random/boot_id') && [[ $new != "$old" ]]
}

reboot_machine() {
    local boot_id
    boot_id=$(vm 'cat /proc/sys/kernel/random/boot_id')
    vm 'systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1 systemctl reboot'
    await 'The machine did not come back.' has_other_boot_id "$boot_id"
    await_end_of_boot
}

# The network starts only after all other units have had their first try.
reboot_with_late_address() {
    vm 'bash -e' <<'END'
systemctl mask --quiet systemd-networkd-wait-online
mkdir /etc/systemd/system/systemd-networkd.service.d
printf '[Unit]\nAfter=multi-user.target\n' >/etc/systemd/system/systemd-networkd.service.d/late.conf
sed 's/^Before=.*//' /usr/lib/systemd/system/systemd-networkd.service >/etc/systemd/system/systemd-networkd.service
END
    reboot_machine
}

# Usage: has_leader URL [OPTION OF curl...]
has_leader() {
    curl --silent --max-time 10 "${@:2}" "$1/v1/status/leader" | grep -q 8300
}

# Copies Consul to where install.sh expects it for this `consul.binary`.
copy_consul() {
    local binary=$1
    vm "mkdir -p ${binary%/*} && cat >$binary-$version && chmod 755 $binary-$version" <"$CONSUL"
}

# Completes the inventory on the standard input, exports it, and copies the directories of its hosts to the machine.
write_inventory() {
    printf '%s\n' 'consulgen: 1' 'name: vm' "os_family: $VM_FAMILY" \
        'deploy: { hosts: external, api: "http://127.0.0.1:8500" }' "$(cat)" >inventory.yml
    consulgen export inventory.yml -o export --new-cluster &>export.log || { cat export.log && exit 1; }
    tar -C export -c . | vm 'tar --no-same-owner --no-overwrite-dir -mx'
}

# Installs a host of that inventory. A check afterwards must find nothing to do.
install_host() {
    local host=$1
    vm "$host/install.sh apply --restart" || fail "$host was not installed."
    vm "$host/install.sh check" || fail "$host differs after its installation."
}

await_end_of_boot
