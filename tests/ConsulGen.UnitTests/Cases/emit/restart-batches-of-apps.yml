# db1 and db2 have no service in common. They still restart in different batches, because they are one Patroni cluster.
# snapshot: deploy/contract.json#"role":"client"
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      apps: { patroni: { scope: main } }
      hosts:
        db1: { address: 10.0.1.1, services: { reports: { port: 80 } } }
        db2: { address: 10.0.1.2 }
