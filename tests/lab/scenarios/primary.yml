name: prod
consul: { version: 1.21.4 }
agent:
  data_dir: /opt/consul
  disable_update_check: true
  primary_datacenter: dc1
  connect: { enabled: true }
gossip: {}
tls: {}
acl: {}
firewall: nftables
backup: { every: 1h, dir: /var/backups/consul, token_file: /etc/consul.d/backup.token }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
kv: { app/color: blue }
lint: { ignore: { single-server: a small lab, known-bad-release: a lab, unmaintained-release: a lab } }
datacenters:
  dc1:
    servers:
      hosts:
        "a[1:3]": { address: "10.1.0.[1:3]" }
  dc2:
    servers:
      hosts:
        "b[1:3]": { address: "10.2.0.[1:3]" }
    clients:
      hosts:
        bweb: { address: 10.2.1.1 }
  dc3:
    servers:
      hosts:
        c1: { address: 10.3.0.1 }
