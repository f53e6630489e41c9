consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
gossip: true
tls: true
acl:
  policies:
    billing: { key_prefix: { billing/: write } }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      apps:
        patroni: { scope: main }  # a preset
        billing: { user: billing, policies: [billing] }
      hosts:
        "db[1:2]": { address: "10.0.1.[1:2]" }
