consul: { version: 1.21.4 }
federation: peering
datacenters:
  east:
    config_entries:
      - { kind: exported-services, name: default, services: [{ name: web, consumers: [{ peer: wets }] }] }
    prepared_queries:
      db: { service: db, failover: { targets: [{ peer: west }, { datacenter: west }] } }
      both: { service: web, failover: { nearest_n: 1, targets: [{ peer: west }] } }
    servers:
      agent: { ports: { grpc_tls: -1 } }
      services: { web: { port: 80 } }
      hosts: { "e[1:3]": { address: "10.0.0.[1:3]" } }
  far_north:
    consul: { version: 1.13.9 }
    servers: { hosts: { "n[1:3]": { address: "10.2.0.[1:3]" } } }
  west:
    servers:
      agent: { connect: { enabled: false } }
      services: { db: { port: 5432 } }
      hosts: { "w[1:3]": { address: "10.1.0.[1:3]" } }
