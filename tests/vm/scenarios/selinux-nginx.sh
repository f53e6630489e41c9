#!/usr/bin/env bash
# With SELinux enforcing, nginx forwards two ports that the policy has given to other programs, and the ports keep their
# types. nginx comes back after a reboot in which the address of its listeners is late.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"

require_answers() {
    await 'nginx does not forward HTTP.' has_leader 10.0.0.1:8080
    await 'nginx does not forward DNS.' vm 'dig +short @10.0.0.1 consul.service.consul | grep -x 10.0.0.1'
    [[ $(vm getenforce) == Enforcing ]] || fail 'SELinux is not enforcing.'
}

step 'Install a server, and a load balancer on the ports 53 and 8080.'
copy_consul /usr/local/bin/consul
write_inventory <<END
consul: { version: $version }
agent: { client_addr: 0.0.0.0 }
acl: false
datacenters:
  dc1:
    servers: { hosts: { server1: { address: 10.0.0.1 } } }
    load_balancers:
      agent: { ports: { http: 8080, dns: 53 } }
      listeners: { servers: [http, dns] }
      hosts: { lb1: { address: 10.0.0.1 } }
END
install_host server1
install_host lb1
require_answers
changed_ports=$(vm 'semanage port -lC')
[[ ! $changed_ports ]] || fail "Ports have other types: $changed_ports"

step 'Reboot with a late address.'
reboot_with_late_address
require_answers
(($(vm 'systemctl show --value -p NRestarts nginx') > 0)) || fail 'The address was not late.'
step 'nginx answers.'
list_denials
