# What can be wrong with traits; a host that stands in two groups, as one may in Ansible, and one that is two hosts.
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
traits:
  base: { vars: { team: infra }, adress: 10.0.0.1 }
  logging: { traits: [metrics, base] }
  metrics: { traits: [tracing] }
  tracing: { traits: [logging, metrcis] }
  Spare: { traits: [base] }
datacenters:
  dc1:
    servers:
      traits: [bse]
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]", zone: "z[1:3]" } }
    clients:
      hosts:
        "web[1:2]": { address: "10.0.1.[1:2]", traits: [database, base, spare] }
        many: { address: 10.0.1.9, traits: logging }
      groups:
        vault:
          services: { vault: { port: 8200 } }
          hosts:
            app1: { address: 10.0.2.1 }
            app2: { address: 10.0.2.2 }
        monitored:
          services: { node-exporter: { port: 9100 } }
          hosts:
            app1: { address: 10.0.2.1 }
            app2: { address: 10.0.2.22 }
