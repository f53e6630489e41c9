consul: { version: 1.21.4 }
federation: peering
datacenters:
  east:
    config_entries:
      - { kind: exported-services, name: default, services: [{ name: web, consumers: [{ peer: west }] }] }
    servers:
      services: { web: { port: 80 }, db: { port: 5432 } }
      hosts: { "e[1:3]": { address: "10.0.0.[1:3]" } }
  west: { servers: { hosts: { "w[1:3]": { address: "10.1.0.[1:3]" } } } }
