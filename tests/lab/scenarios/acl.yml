consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: {}
tls: {}
acl:
  policies:
    billing: { key_prefix: { billing/: write } }
    find: { node_prefix: { "": read }, service_prefix: { "": read } }
  roles:
    operators: { policies: [billing] }
  api_tokens:
    ci: { roles: [operators] }
  anonymous: { policies: [find] }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
  dc2:
    servers:
      apps: { billing: { user: deploy, policies: [billing] } }
      hosts:
        server2: { address: 10.0.0.2 }
