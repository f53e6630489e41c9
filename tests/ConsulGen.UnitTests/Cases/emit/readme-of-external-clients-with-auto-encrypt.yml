# The clients get no certificate without their tokens, so they start last.
# snapshot: README.md#^##.Deploy
consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://consul.example.org" }
gossip: true
tls: { clients: auto_encrypt }
acl: true
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { web1: { address: 10.0.1.1 } } }
