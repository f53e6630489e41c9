# yaml-language-server: $schema=../schemas/inventory.schema.json
# Nomad, Vault, Traefik and Spring on top of Consul, and the rights of people and CI.
# See docs/integrations/apps.md, docs/integrations/spring.md and docs/generate/security.md.
consulgen: 1
name: apps
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
gossip: true
tls: true
acl:
  policies:
    settings: { description: Change the settings of jobs, key_prefix: { settings/: write } }
    find-services: { node_prefix: { "": read }, service_prefix: { "": read } }
  roles:
    developers: { policies: [settings, find-services] }
  api_tokens:
    ci: { roles: [developers] }
kv:
  config/shop/limit: 10
  "config/shop,prod/limit": 100  # for Spring's profile `prod`
datacenters:
  dc1:
    servers:
      apps: { nomad-server: {} }
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      groups:
        vault:
          apps: { vault: {} }
          hosts:
            "vault[1:2]": { address: "10.0.1.[1:2]" }
        workers:
          apps: { nomad-client: {}, traefik: {} }
          hosts:
            "worker[1:2]": { address: "10.0.2.[1:2]" }
        shop:
          apps:
            shop: { preset: spring, user: shop, uses: { keys: [config/shop/, "config/shop,prod/"] } }
          hosts:
            "shop[1:2]": { address: "10.0.3.[1:2]" }
