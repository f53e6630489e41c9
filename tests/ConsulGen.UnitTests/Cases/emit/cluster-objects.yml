# What no agent's files have, with ACLs and two datacenters of which one decides.
# snapshot: cluster/*
consul: { version: 1.12.9 }
vars: { protocol: http, nfs: { port: 2049 } }
agent: { data_dir: /opt/consul, primary_datacenter: dc1, connect: { enabled: true } }
acl: { default_policy: deny }
config_entries:
  - { kind: service-router, name: web, routes: [{ match: { http: { path_prefix: /admin } }, destination: { service: admin } }] }
  - { kind: service-defaults, name: web, protocol: "${vars.protocol}" }
  - { kind: service-defaults, name: admin, protocol: "${vars.protocol}" }
  - kind: service-intentions
    name: web
    sources: [{ name: "shop \"one\" $(id)", action: allow }]
  - { Kind: proxy-defaults, Name: global, Config: { envoy_prometheus_bind_addr: "0.0.0.0:9102" } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.74.1.[1:3]" } } }
    external_services:
      nas1:
        address: 10.74.9.1
        registered_by: s1
        services:
          nfs:
            port: "${vars.nfs.port}"
            tags: ["it's", "$(id)", "a;b #c"]
            meta: { rack_unit: "7" }
            weights: { passing: 10 }
            enable_tag_override: true
            tagged_addresses: { lan_ipv4: { address: "${address}", port: 2049 } }
            checks:
              - { id: nfs-port, tcp: "${address}:2049", interval: 10s, deregister_critical_service_after: 90m }
              - { name: page, http: "http://${address}/", tls_skip_verify: true, header: { x-a_b: [c] }, interval: 30s, timeout: 2s }
          ftp: { id: old-ftp, name: ftp, port: 21 }
  dc2:
    servers: { hosts: { "t[1:3]": { address: "10.74.2.[1:3]" } } }
    clients: { hosts: { c1: { address: 10.74.2.11 } } }
    external_services:
      nas2: { address: nas2.example.com, registered_by: c1, services: { nfs: { port: 2049 } } }
lint: { ignore: { service-deregistered: the case shows this key } }
