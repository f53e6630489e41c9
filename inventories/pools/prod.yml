# yaml-language-server: $schema=../../schemas/inventory.schema.json
#
# Servers and clients in autoscaling groups: no machine has a name or an address before it boots. consul.example.org
# has the addresses of all servers. docs/integrations/pools.md explains the steps.
consulgen: 1
name: prod
consul: { version: 2.1.1 }
deploy: { api: "https://consul.example.org:8501" }
gossip: true
tls: { https: true }
acl: true
firewall: nftables
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    agent: { retry_join: [consul.example.org] }
    servers:
      pool:
        size: 3
        secrets_command: [vault, kv, get, -field=json, secret/consul/servers]
      agent: { client_addr: 0.0.0.0 }
      firewall: { allow: { https: 10.0.9.0/24 } }
      backup: { after: [rclone, copy, "${file}", "s3:consul"] }
    clients:
      groups:
        workers:
          pool:
            secrets_command: [vault, kv, get, -field=json, secret/consul/workers]
          services:
            web: { port: 80, checks: [{ http: "http://${address}/", interval: 10s }] }
