# Agents and apps with the security presets. Other snapshots show how their files differ from these.
# snapshot agents: */s1/*/consul.d/* */c1/*/consul.d/* */s1/secrets.json */c1/secrets.json */s1/install.conf
# snapshot agents: */c1/install.conf
# snapshot apps: */consul-apps/* */*envoy*.service
# snapshot acl: cluster/*
# snapshot scrape: prometheus/consul.scrape.yml
# snapshot alerts: prometheus/rules/consul.rules.yml prometheus/rules/*.test.yml#series:
# snapshot readme: README.md prometheus/README.md
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0 }
gossip: true
tls: { https: true }
acl: true
datacenters:
  dc1:
    servers: { backup: true, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      hosts:
        c1:
          address: 10.0.1.1
          envoy: true
          services: { web: { port: 80, tags: [metrics], connect: { sidecar_service: {} } } }
          apps: { nomad-client: {}, vault: {}, patroni: { scope: db }, traefik: {}, consul-template: {} }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], jobs: { web: { tags: [metrics] } } }
