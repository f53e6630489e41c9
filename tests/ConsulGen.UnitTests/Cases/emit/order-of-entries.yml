# snapshot: */config/*
consulgen: 1
consul: { version: 2.1.0 }
gossip: true
tls: { https: true }
acl: true
config_entries:
  - { kind: tcp-route, name: db, parents: [{ kind: api-gateway, name: api }], services: [{ name: db }] }
  - kind: api-gateway
    name: api
    listeners:
      - { name: tls, port: 6443, protocol: tcp, tls: { certificates: [{ kind: file-system-certificate, name: site }] } }
  - { kind: file-system-certificate, name: site, certificate: /etc/site/cert, private_key: /etc/site/key }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
