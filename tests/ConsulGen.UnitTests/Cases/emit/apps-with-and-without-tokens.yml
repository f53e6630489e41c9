# The files of each preset: with ACLs and only HTTPS, and with neither.
# snapshot: */consul-apps/* */secure1/*envoy*.service README.md
consul: { version: 1.21.4 }
federation: none
traits:
  apps:
    apps: { consul-template: {}, nomad-client: {}, nomad-server: {}, traefik: {}, vault: {}, patroni: { scope: main }, shop: { user: shop } }
    envoy: true
    services: { web: { port: 8080, connect: { sidecar_service: {} } } }
datacenters:
  plain:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients:
      hosts:
        plain1: { address: 10.0.1.1, traits: [apps], apps: { billing: { preset: spring, user: billing } } }
        no-grpc: { address: 10.0.1.2, apps: { nomad-client: {} }, agent: { ports: { grpc: -1 } } }
  secure:
    acl: true
    tls: { https: true }
    servers: { hosts: { s2: { address: 10.1.0.1 } } }
    clients:
      agent: { ports: { http: -1 } }
      hosts: { secure1: { address: 10.1.1.1, traits: [apps], apps: { traefik: { mesh: true } } } }
lint: { ignore: { single-server: a short snapshot, app-setting-overridden: the topic } }
