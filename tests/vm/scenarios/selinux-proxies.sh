#!/usr/bin/env bash
# With SELinux enforcing, nginx with a site and HAProxy with a shared address answer requests. They still do after all
# files have got their labels again, and after a reboot in which the machine's address is late.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"

require_answers() {
    await 'HAProxy does not answer at the shared address.' has_leader 10.0.0.100:9500
    await 'The site does not answer.' has_leader https://consul.example.org:8444 \
        --cacert site.pem --resolve consul.example.org:8444:10.0.0.1
    await 'HAProxy logs no connection.' vm 'journalctl -b -u consul-haproxy | grep 10.0.0.2:'
    [[ $(vm getenforce) == Enforcing ]] || fail 'SELinux is not enforcing.'
}

step 'Install a server with a site, and a load balancer.'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=consul.example.org \
    -addext subjectAltName=DNS:consul.example.org -keyout site.key -out site.pem 2>/dev/null
tar -c site.key site.pem | vm 'tar -C /etc/nginx -mx'
copy_consul /usr/local/bin/consul
write_inventory <<END
consul: { version: $version }
agent: { client_addr: 0.0.0.0 }
firewall: nftables
acl: false
datacenters:
  dc1:
    servers:
      site:
        server_name: consul.example.org
        listen: 8444
        ssl_certificate: /etc/nginx/site.pem
        ssl_certificate_key: /etc/nginx/site.key
        allow: [10.0.0.0/24]
      hosts: { server1: { address: 10.0.0.1 } }
    load_balancers:
      software: haproxy
      vip: 10.0.0.100
      agent: { ports: { http: 9500 } }
      firewall: { allow: { http: 10.0.0.0/24 } }
      listeners: { servers: [http] }
      hosts: { lb1: { address: 10.0.0.1 }, lb2: { address: 10.0.0.3 } }
END
install_host server1
install_host lb1
require_answers

step 'Label the files again.'
relabeled=$(vm 'restorecon -Rv /etc /usr/local /run /var/lib/consulgen' | grep -iE 'consul|nginx|haproxy' || true)
[[ ! $relabeled ]] || fail "Files had the wrong label: $relabeled"

step 'Reboot with a late address.'
reboot_with_late_address
require_answers
vm 'systemctl show -p After consul-haproxy | grep -q consul-lb-firewall' || fail 'HAProxy does not await its firewall.'
(($(vm 'systemctl show --value -p NRestarts consul-keepalived') > 0)) || fail 'The address was not late.'
vm 'server1/install.sh check && lb1/install.sh check' || fail 'A host differs after the reboot.'
step 'Both proxies answer.'
list_denials
