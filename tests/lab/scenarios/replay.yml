name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, disable_update_check: true }
gossip: true
tls: { https: true }
acl: true
backup: { every: 1h, keep: 4, token_file: /etc/consul.d/backup.token }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
  - { kind: service-intentions, name: web, sources: [{ name: shop, action: allow }] }
lint: { ignore: { known-bad-release: a lab, proxy-without-grpc: no proxy runs } }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3 }
    clients:
      services:
        web: { port: 80, connect: { sidecar_service: { checks: [{ name: alias, alias_service: web }] } } }
      hosts:
        web1: { address: 10.0.1.1 }
