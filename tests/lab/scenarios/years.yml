consulgen: 1
name: staging
consul: { version: 1.21.4 }
gossip: true
tls: { https: true }
acl:
  policies: { writer: { key_prefix: { writes/: write } } }
  anonymous: { policies: [writer] } # The writer must outlast all tokens.
  api_tokens: { alice: { policies: [writer] } }
agent: { disable_update_check: true, log_level: INFO }
deploy: { vendor: false }
datacenters:
  dc1:
    servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { web1: { address: 10.0.1.1 } } }
