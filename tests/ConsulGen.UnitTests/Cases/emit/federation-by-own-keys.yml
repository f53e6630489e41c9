# Consul refuses a WAN join list together with gateways, also if the inventory sets that key itself.
# snapshot: */consul.hcl
consul: { version: 1.21.4 }
tls: true
agent: { primary_datacenter: west }
datacenters:
  east:
    servers:
      agent: { connect: { enabled: true, enable_mesh_gateway_wan_federation: true }, primary_gateways: ["203.0.113.1:443"] }
      hosts: { e1: { address: 192.0.2.1 } }
  west:
    servers:
      agent: { connect: { enabled: true, enable_mesh_gateway_wan_federation: true } }
      hosts: { w1: { address: 198.51.100.1 } }
lint: { ignore: { public-address-without-firewall: a short snapshot, single-server: a short snapshot } }
