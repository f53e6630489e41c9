# snapshot: README.md
consul: { version: 1.21.4 }
deploy: { vendor: true }
acl: true
ui: true
datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
lint: { ignore: { single-server: a short snapshot } }
