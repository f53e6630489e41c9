# mesh_gateways: a release that does not know it, a server that says no, and secondaries that no gateway leads to the primary.
consul: { version: 1.18.2 }
federation: mesh_gateways
tls: {}
agent: { data_dir: /opt/consul, primary_datacenter: east }
datacenters:
  east:
    servers: { hosts: { "e[1:3]": { address: "192.0.2.[1:3]", zone: "z[1:3]" } } }
  north:
    consul: { version: 1.7.14 }
    servers: { hosts: { "n[1:3]": { address: "198.51.100.[21:23]", zone: "z[1:3]" } } }
  west:
    servers:
      agent: { primary_gateways: [] }
      hosts: { "w[1:3]": { address: "198.51.100.[1:3]", zone: "z[1:3]" } }
  south:
    servers:
      agent: { connect: { enable_mesh_gateway_wan_federation: false } }
      hosts: { "s[1:3]": { address: "198.51.100.[11:13]", zone: "z[1:3]" } }
