consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: true
tls: false
acl: true
lint: { ignore: { single-server: a test cluster } }
datacenters:
  dc1:
    servers: { hosts: { server1: { address: 10.0.0.1 } } }
    clients:
      hosts: { beacon1: { address: 10.0.1.1 } }
