consulgen: 1
name: prod
consul: { version: 1.21.4 }
deploy: { api: "https://consul-servers:8501" }
agent: { disable_update_check: true }
gossip: true
tls: { https: true }
acl: true
firewall: nftables
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    agent: { retry_join: [consul-servers] }
    servers:
      pool: { size: 3, secrets_command: [curl, -fsS, "http://10.255.255.254:8098/servers"] }
      agent: { client_addr: 0.0.0.0 }
      firewall: { allow: { https: 10.255.255.254 } }
      backup: { after: [curl, -fsST, "${file}", "http://10.255.255.254:8098/backup"] }
    clients:
      groups:
        workers:
          pool: { secrets_command: [curl, -fsS, "http://10.255.255.254:8098/workers"], mirror: "http://10.255.255.254:8098" }
          dns_forward: unbound
          apps: { shop: { user: deploy } }
          services:
            web: { port: 80, meta: { machine: "${node_name}" }, checks: [{ tcp: "${address}:80", interval: 2s }] }
