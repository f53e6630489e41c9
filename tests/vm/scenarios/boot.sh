#!/usr/bin/env bash
# A lone server with a firewall, DNS forwarding and backups survives five reboots with cloud-init. In the third, the
# disk with its data and backups is late.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"

# The disk is a loop device, which appears after the seconds in /etc/disk-delay.
add_data_disk() {
    vm 'bash -e' <<'END'
truncate -s 300M /data.img
mkfs.ext4 -q -L data /data.img
echo 0 >/etc/disk-delay
cat >/etc/systemd/system/attach-disk.service <<'UNIT'
[Unit]
DefaultDependencies=no
After=systemd-udevd.service
[Service]
ExecStart=/bin/sh -c 'sleep "$(cat /etc/disk-delay)" && losetup --find /data.img'
[Install]
WantedBy=sysinit.target
UNIT
echo 'LABEL=data /data ext4 nofail,x-systemd.device-timeout=10min 0 0' >>/etc/fstab
# Below the mount point, the agent could write to a directory too.
useradd --system consul
install -d -o consul -g consul /data/consul
systemctl daemon-reload
systemctl enable --quiet --now attach-disk
systemctl start data.mount
END
}

# Prints microseconds since the boot.
read_time() {
    local unit=$1 property=$2
    vm "systemctl show --value -p ${property}TimestampMonotonic $unit"
}

require_start_after() {
    local unit=$1 ready started
    ready=$(read_time "$unit" ActiveEnter)
    started=$(read_time consul ExecMainStart)
    ((0 < ready && ready < started)) || fail "Consul started at $started, but $unit was ready at $ready."
}

check_boot() {
    await 'The server has lost its data.' vm 'consul kv get boots | grep -x kept'
    vm 'test -e /run/cloud-init-ran' || fail 'cloud-init did not run.'
    if vm 'journalctl -b | grep -E "ordering cycle|Dependency failed"'; then fail 'systemd skipped a job.'; fi
    require_start_after consul-firewall.service
    require_start_after data.mount
    [[ $(vm 'systemctl show --value -p NRestarts consul') == 0 ]] ||
        fail "Consul needed several attempts: $(vm 'journalctl -b -u consul | grep -v "\[INFO\]"')"
    # The API listens on all addresses, so only the firewall keeps this caller out.
    vm 'curl -s 10.0.0.1:8500/v1/status/leader | grep -q 8300' || fail 'The API does not listen.'
    if curl --silent --max-time 3 10.0.0.1:8500/v1/status/leader; then fail 'The API is open to everyone.'; fi
    await 'The resolver does not answer.' vm 'dig +short @127.0.0.1 consul.service.consul | grep -x 10.0.0.1'
    vm 'systemctl is-active --quiet consul-backup.timer' || fail 'No backups are planned.'
}

step 'Install the server.'
add_data_disk
vm 'rm /etc/cloud/cloud-init.disabled'
copy_consul /usr/local/bin/consul
write_inventory <<END
consul: { version: $version }
agent: { data_dir: /data/consul, client_addr: 0.0.0.0 }
firewall: nftables
dns_forward: unbound
backup: { dir: /data/backups }
datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
END
install_host server1
await 'The server does not accept a write.' vm 'consul kv put boots kept'

for boot in 1 2 3 4 5; do
    delay=0
    if ((boot == 3)); then delay=150; fi
    vm "echo $delay >/etc/disk-delay"
    reboot_machine
    check_boot
    step "Boot $boot is fine. In seconds, the network was up at" \
        "$(($(read_time network-online.target ActiveEnter) / 1000000)), and the disk at" \
        "$(($(read_time data.mount ActiveEnter) / 1000000))."
    if ((boot == 3)); then
        (($(read_time data.mount ActiveEnter) > $(read_time network-online.target ActiveEnter))) ||
            fail 'The machine is so slow that the disk was not late.'
    fi
done

vm 'systemctl start consul-backup && ls /data/backups/*.snap' || fail 'No backup was saved.'
[[ ! $(list_denials) ]] || fail 'Something was denied.'
