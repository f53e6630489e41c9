# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Two clusters that share no secret, and that are peered. Each exports its web service to the other, and a prepared
# query fails over to it.
consulgen: 1
name: peering

consul: { version: 2.1.1 }
federation: peering

gossip: true
tls: true
acl: true
firewall: nftables

prepared_queries:
  web:                                # web.query.consul. Each cluster skips its own name.
    service: web
    only_passing: true
    failover: { targets: [{ peer: east }, { peer: west }] }

traits:
  web:
    services:
      web: { port: 8080, checks: [{ http: "http://${address}:${port}/health", interval: 10s }] }

datacenters:
  east:
    config_entries:                   # west finds it as web.service.east.peer.consul
      - { kind: exported-services, name: default, services: [{ name: web, consumers: [{ peer: west }] }] }
    servers:
      hosts:
        "east[1:3]": { address: "10.1.0.[1:3]" }
    clients:
      traits: [web]
      hosts:
        east-web: { address: 10.1.1.1 }
  west:
    config_entries:
      - { kind: exported-services, name: default, services: [{ name: web, consumers: [{ peer: east }] }] }
    servers:
      hosts:
        "west[1:3]": { address: "10.2.0.[1:3]" }
    clients:
      traits: [web]
      hosts:
        west-web: { address: 10.2.1.1 }
