# The primary has no gateway, so the secondary gets no `primary_gateways`, not even an empty list.
# snapshot: */e1/*/consul.hcl
consul: { version: 1.21.4 }
federation: mesh_gateways
tls: true
agent: { primary_datacenter: west }
datacenters:
  east:
    servers:
      agent: { ports: { grpc_tls: 8503 } }
      services: { mesh-gateway: { kind: mesh-gateway, port: 8443, meta: { consul-wan-federation: "1" } } }
      hosts: { e1: { address: 192.0.2.1 } }
  west: { servers: { hosts: { w1: { address: 198.51.100.1 } } } }
lint: { ignore: { public-address-without-firewall: a short snapshot, primary-gateways-missing: the topic, single-server: a short snapshot } }
