consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: true
tls: true
acl: true
firewall: nftables
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      groups:
        workers:
          pool: { secrets_command: [curl, -fsS, "http://10.255.255.254:8098/workers"] }
          services:
            web: { port: 80, tags: [one], checks: [{ tcp: "${address}:80", interval: 2s }] }
