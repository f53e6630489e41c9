# The servers exist, but there are no secrets to collect from them.
# snapshot: README.md
consul: { version: 1.21.4 }
imported: true
datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
lint: { ignore: { single-server: a short snapshot } }
