consul: { version: 2.1.0 }
agent: { client_addr: 0.0.0.0, primary_datacenter: east }
firewall: { tool: nftables, allow: { dns: [10.8.0.0/24] } }
backup: { after: [upload, "${file}"] }
acl:
  policies:
    find: { node_prefix: { "": read }, service_prefix: { "": read } }
    store: { key_prefix: { store/: read } }
    ledger: { key_prefix: { ledger/: write }, session_prefix: { "": write } }
    release: { key_prefix: { store/: write } }
  roles: { staff: { policies: [find] }, ci: { policies: [release] } }
  api_tokens: { ann: { roles: [staff] }, ben: { roles: [staff] } }
  auth_methods:
    git:
      config: { JWKSURL: "https://git.example.org/keys", BoundAudiences: [consul], ClaimMappings: { repo: repo } }
      binding_rules: { store: { selector: value.repo == store, bind_type: role, bind_name: ci } }
kv:
  store/database: writer.query.consul:5432
  store/limits: '{ "cart": 50 }'
  store/wait: 30s
  ledger/next: { value: 1, once: true }
prepared_queries:
  writer: { service: sql, tags: [primary] }
  cache: { service: memcached, failover: { datacenters: [west] } }
config_entries:
  - { kind: service-defaults, name: cart, protocol: http }
  - kind: service-resolver
    name: cart
    subsets: { stable: { filter: Service.Meta.track == stable }, next: { filter: Service.Meta.track == next } }
  - kind: service-splitter
    name: cart
    splits: [{ weight: 95, service_subset: stable }, { weight: 5, service_subset: next }]
  - kind: service-intentions
    name: cart
    sources:
      - name: front
        permissions:
          - { action: deny, http: { path_prefix: /v1/admin } }
          - { action: allow, http: { path_prefix: /v1/, methods: [GET, POST] } }
prometheus:
  address: 10.1.9.1
  jobs: { apps: { tags: [metrics] } }
traits:
  cart:
    envoy: true
    services: { cart: { port: 81, tags: [metrics], meta: { track: stable }, connect: { sidecar_service: {} } } }
  cache: { services: { memcached: { port: 11211, check: { tcp: "localhost:11211", interval: 5s, timeout: 2s } } } }
  sql: { services: { sql: { port: 5432, check: { tcp: "localhost:5432", interval: 10s } } } }
datacenters:
  east:
    networks: [10.1.0.0/16]
    external_services:
      relay:
        address: 10.1.10.1
        registered_by: east1
        services: { smtp: { port: 25, check: { tcp: "10.1.10.1:25", interval: 20s } } }
    servers: { hosts: { "east[1:3]": { address: "10.1.0.[1:3]" } } }
    clients:
      hosts:
        "front[1:4]":
          address: "10.1.1.[1:4]"
          envoy: true
          uses: { services: [active.vault, replica.pg, memcached@west, prod.queue], queries: [cache] }
          apps: { store: { user: store, policies: [find, store], uses: { services: [sql], keys: [store/limits] } } }
          services:
            front:
              port: 80
              tags: [traefik.enable=true, metrics]
              connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: cart, local_bind_port: 9000 }] } } }
        "cart[1:3]": { address: "10.1.2.[1:3]", traits: [cart] }
        canary1: { address: 10.1.2.9, traits: [cart], services: { cart: { meta: { track: next } } } }
        sql1: { address: 10.1.3.1, traits: [sql], services: { sql: { tags: [primary] } } }
        sql2: { address: 10.1.3.2, traits: [sql] }
        cache1: { address: 10.1.4.1, traits: [cache] }
        "vault[1:3]": { address: "10.1.5.[1:3]", apps: { vault: {} } }
        "pg[1:2]": { address: "10.1.6.[1:2]", apps: { patroni: { scope: pg } } }
        ledger1: { address: 10.1.7.1, apps: { ledger: { user: ledger, policies: [ledger] } } }
        queue1: { address: 10.1.7.2, apps: { queue: { user: queue, registers: { queue: { tags: [prod] } } } } }
        edge1: { address: 10.1.8.1, apps: { traefik: {} } }
        monitor1: { address: 10.1.9.1 }
  west:
    networks: [10.2.0.0/16]
    servers: { hosts: { "west[1:3]": { address: "10.2.0.[1:3]" } } }
    clients:
      groups:
        spare: { pool: {}, traits: [cache] }
