name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true, client_addr: 0.0.0.0 }
tls: { https: true }
gossip: true
acl: true
prometheus:
  address: 10.0.9.1
  scrape_agents: true
  scrape_interval: 5s
  alerts: true
  alertmanagers: [10.0.9.1:9093]
  blackbox: 10.0.9.1:9115
  dashboard: true
  jobs:
    node:
      tags: [metrics]
      meta_labels: [team]
      relabel_configs: # They check that lint and Prometheus see the same labels.
        - source_labels: [node, team, job, role, __meta_consul_tags]
          regex: web1;bigdata;node;;,metrics,
          action: keep
        - source_labels: [__meta_consul_service_id, __meta_consul_service_port, __meta_consul_service_address]
          regex: node-exporter;9100;
          action: keep
        - { source_labels: [__meta_consul_address, __meta_consul_dc], regex: "10.[05].1.1;dc1", action: keep }
lint: { ignore: { known-bad-release: a lab, unmaintained-release: a lab } }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      services:
        node-exporter:
          port: 9100
          tags: [metrics]
          meta: { team: bigdata }
          checks: [{ tcp: "${address}:9100", interval: 10s }]
      hosts:
        web1: { address: 10.0.1.1 }
