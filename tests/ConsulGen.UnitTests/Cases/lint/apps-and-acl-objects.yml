consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
acl:
  policies:
    dns: { operator: read }
    my.policy: {}
    Same: {}
    same: {}
    labels: { key_prefix: { policy: write }, service: write, node: { a: { intentions: read } }, event: { b: list } }
    case: { node: { Server1: read }, key_prefix: { /a/: read }, service: { "": read } }
    reader: { service: { web: read } }
  api_tokens:
    admin: { policies: [global-management, reader] }
    prometheus: { roles: [nobody] }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      acl: { roles: { local: {} } }
      apps:
        nomad-client: { policies: [reader] }
        patroni: {}
        vault: { storage: file, pth: a/ }
        valut: {}
        kms: { preset: valut }
        ../up: { user: up }
      agent: { ports: { grpc: -1 }, addresses: { grpc: null } }
      hosts:
        app1: { address: 10.0.1.1 }
