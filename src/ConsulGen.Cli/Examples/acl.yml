consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
gossip: true
tls: true
acl:  # or `acl: true`. `consulgen secrets` creates the tokens.
  policies:
    billing: { key_prefix: { billing/: write } }
  roles:
    operators: { policies: [billing] }
  api_tokens:
    alice: { roles: [operators] }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
