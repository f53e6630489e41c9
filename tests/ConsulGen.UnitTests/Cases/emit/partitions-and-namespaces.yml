# What is in default is known to ACLs and the runbook; the rest is told to Consul only.
# snapshot: cluster/* */c?/*.hcl */c?/secrets.json
consul: { version: 1.18.2+ent }
agent: { data_dir: /opt/consul, license_path: /etc/consul.d/license.hclic }
acl: { default_policy: deny }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
  - { kind: service-defaults, name: web, namespace: shop, protocol: tcp }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.75.1.1 } } }
    clients:
      services: { api: { port: 81 }, web: { port: 80, namespace: shop } }
      hosts:
        c1: { address: 10.75.1.11 }
        c2: { address: 10.75.1.12, agent: { partition: team-a } }
lint: { ignore: { tenancy-not-managed: "what the bundle leaves out is seen here", single-server: "one is enough to see it" } }
