# The cluster of docs/start/first-cluster.md.
consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: true
tls: true
acl: true
deploy: { ansible_inventory: ~/hosts.ini, secrets: ~/secrets }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
    clients:
      hosts:
        "client[1:2]": { address: "10.0.1.[1:2]" }
