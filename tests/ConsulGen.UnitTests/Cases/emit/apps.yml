# snapshot: */consul-apps/* cluster/*/policies/app-* cluster/*/acl.json */app1/install.conf
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
tls: { https: true }
acl:
  policies:
    billing: { service: { billing: { policy: write, intentions: write } } }
  anonymous: { policies: [billing] }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      agent: { ports: { http: -1 } }
      apps:
        billing: { user: billing, policies: [billing] }
        kms: { preset: vault, storage: raft, service: kms }
        patroni: { scope: Main_1 }
      hosts:
        app1: { address: 10.0.1.1 }
