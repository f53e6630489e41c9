consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: true
tls: true
acl:
  api_tokens:
    colleagues: { policies: [builtin/global-read-only] }
backup: true
firewall: nftables
systemd: { Service: { Environment: TMPDIR=/srv/consul-tmp } }
ui: { allow: [192.0.2.0/24] }
lint: { ignore: { single-server: a test cluster } }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
      hosts:
        web1: { address: 10.0.1.1 }
