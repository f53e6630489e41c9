# snapshot: cluster/*/peerings.json cluster/*/config/* */b1/*/consul.hcl */b1/*.nft
consul: { version: 1.21.4 }
federation: peering
firewall: nftables
lint: { ignore: { single-server: a short example } }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
datacenters:
  a: { servers: { hosts: { a1: { address: 10.0.0.1 } } } }
  b:
    config_entries: [{ kind: service-defaults, name: web, protocol: grpc }]
    servers: { hosts: { b1: { address: 10.1.0.1 } } }
  c: { servers: { hosts: { c1: { address: 10.2.0.1 } } } }
