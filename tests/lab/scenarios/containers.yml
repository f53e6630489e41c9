consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: {}
lint: { ignore: { single-server: a test } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
