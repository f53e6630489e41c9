consulgen: 1
consul: { version: 1.21.4 }
agent: { disable_update_check: true, data_dir: /opt/consul }
config_entries:
  - kind: service-resolver
    name: pay
    default_subset: v1
    subsets:
      v1: { filter: Service.Meta.version == v1 }
      v2: { filter: Service.Meta.version == v2 }
      v3: { filter: Service.Meta.version == v3 }
prepared_queries:
  orders: { service: db, tags: [main], only_passing: true }
lint: { ignore: { single-server: a test } }
# Each check connects to SSH, so it passes at its first run. Until then, its instance is critical.
traits:
  pay:
    services:
      pay:
        port: 7000
        checks: [{ tcp: "127.0.0.1:22", interval: 10s }]
        connect: { sidecar_service: { checks: [{ tcp: "127.0.0.1:22", interval: 10s }] } }
  db: { services: { db: { port: 5432, checks: [{ tcp: "127.0.0.1:22", interval: 30s }] } } }
  cache: { services: { cache: { port: 6379, checks: [{ tcp: "127.0.0.1:22", interval: 30s }] } } }
acl: false
datacenters:
  dc1:
    servers:
      hosts: { server1: { address: 10.0.0.1 } }
    clients:
      agent: { ports: { grpc: 8502 } }
      hosts:
        web1:
          address: 10.0.1.1
          uses: { services: [cache, main.db], queries: [orders] }
          services:
            web:
              port: 80
              connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: pay, local_bind_port: 9001 }] } } }
        pay1: { address: 10.0.2.1, traits: [pay], services: { pay: { meta: { version: v1 } } } }
        db1: { address: 10.0.3.1, traits: [db], services: { db: { tags: [main] } } }
        db2: { address: 10.0.3.2, traits: [db] }
        cache1: { address: 10.0.4.1, traits: [cache] }
