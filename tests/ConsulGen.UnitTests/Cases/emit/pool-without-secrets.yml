# Prometheus doesn't scrape the agents, and finds no service yet. A single server can't lose its leadership to another.
# Only 2.0.2 lacks the metrics of Raft, so their alerts stay for the other datacenter.
# snapshot: README.md prometheus/rules/consul.rules.yml */consul.scrape.yml
consul: { version: 2.1.0 }
deploy: { vendor: true }
federation: none
ui: true
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients: { groups: { workers: { pool: {} } } }
  dc2:
    servers: { hosts: { s2: { address: 10.1.0.1, consul: { version: 2.0.2 } } } }
prometheus: { alerts: true, alertmanagers: [], jobs: { web: { tags: [web] } } }
lint:
  ignore:
    alerts-never-fire: the topic
    single-server: the topic
    ui-without-acl: the README then names no token
    undeclared-service: the topic
