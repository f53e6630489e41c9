# `acl` adds a token to a service before 1.15, and to each proxy. It cannot add one to the file of another tool.
consul: { version: 1.15.11 }
gossip: true
tls: true
acl: true
agent: { ports: { grpc: 8502 } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      services:
        plain: { managed: false, port: 80 }
      hosts:
        new: { address: 10.0.1.1 }
        old:
          address: 10.0.1.2
          consul: { version: 1.14.11 }
        proxied:
          address: 10.0.1.3
          services:
            web: { managed: false, port: 81, connect: { sidecar_service: {} } }
