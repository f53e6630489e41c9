# snapshot: */consul.hcl
# Plain HTTP, on a loopback address only once, and on all addresses if the host has a name.
consul: { version: 1.21.4 }
acl: true
ui: true
federation: none
lint: { ignore: { single-server: short } }
datacenters:
  laptop:
    servers: { hosts: { a: { address: 127.0.0.1 } } }
  named:
    servers: { hosts: { b: { address: b.example.org, agent: { bind_addr: 10.0.0.2 } } } }
