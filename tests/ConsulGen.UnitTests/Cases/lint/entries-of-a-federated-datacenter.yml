consul: { version: 1.21.4 }
agent: { primary_datacenter: east }
datacenters:
  east:
    servers: { hosts: { "e[1:3]": { address: "10.0.0.[1:3]" } } }
  west:
    config_entries: [{ kind: service-defaults, name: web, protocol: http }]
    servers: { hosts: { "w[1:3]": { address: "10.1.0.[1:3]" } } }
