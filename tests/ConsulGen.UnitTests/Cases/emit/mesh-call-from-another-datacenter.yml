# snapshot: */service-*.hcl */consul.nft
consulgen: 1
consul: { version: 1.18.2 }
agent: { primary_datacenter: dc1, ports: { grpc: 8502 } }
datacenters:
  dc1:
    servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]" } } }
    clients:
      hosts:
        web1:
          address: 10.1.1.1
          services:
            web:
              port: 80
              connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: api, datacenter: dc2, local_bind_port: 9000 }] } } }
  dc2:
    servers: { hosts: { "b[1:3]": { address: "10.2.0.[1:3]" } } }
    clients:
      hosts:
        api1: { address: 10.2.1.1, firewall: nftables, services: { api: { port: 80, connect: { sidecar_service: {} } } } }
