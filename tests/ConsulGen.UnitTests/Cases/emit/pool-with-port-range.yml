# Consul chooses the port of this sidecar, so Terraform must open the whole range.
# snapshot: */pool.json#_port
consul: { version: 1.21.4 }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      groups:
        workers:
          pool: {}
          agent: { ports: { grpc: 8502 } }
          services: { web: { port: 80, connect: { sidecar_service: {} } } }
