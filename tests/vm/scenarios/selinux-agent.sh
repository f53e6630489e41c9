#!/usr/bin/env bash
# With SELinux enforcing, a binary that systemd may not run is refused, and the printed commands cure that. The server
# then works with its backups, its socket, the log of its unit, and dnsmasq.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"

step 'Try a binary below /srv.'
copy_consul /srv/consul/consul
write_inventory <<END
consul: { version: $version, binary: /srv/consul/consul }
agent:
  addresses: { http: "127.0.0.1 unix:///run/consul/http.sock" }
  unix_sockets: { group: "33", mode: "0660" }
systemd: { Service: { StandardOutput: "append:/var/log/consul/consul.log" } }
dns_forward: dnsmasq
backup: true
acl: false
datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
END
if vm 'server1/install.sh apply' &>refusal; then fail 'The binary was accepted.'; fi
cat refusal
vm 'test ! -e /etc/consul.d' || fail 'The refusal came after a change.'

step 'Run the printed commands.'
sed -n 's/.* or run: //p' refusal | vm 'bash -e'
install_host server1
await 'The socket does not answer its group.' \
    vm 'runuser -u www-data -- curl -s --unix-socket /run/consul/http.sock consul/v1/status/leader | grep 8300'
await 'dnsmasq does not answer over TCP.' vm 'dig +tcp +short @127.0.0.1 consul.service.consul | grep -x 10.0.0.1'
# With some settings of the kernel, dnsmasq connects without that permission.
vm 'semanage port -lC | grep -E "^dns_port_t +tcp .*8600"' || fail 'The policy does not let dnsmasq reach the agent.'
vm 'grep -q "Consul agent running" /var/log/consul/consul.log' || fail 'The log is empty.'
vm 'systemctl start consul-backup && ls /var/lib/consul-backup/*.snap' || fail 'No backup was saved.'
step 'The server works.'
list_denials
