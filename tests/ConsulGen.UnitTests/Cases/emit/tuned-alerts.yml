# Labels for all alerts, changes of one, and one that is off. A job has constant labels.
# snapshot: */consul.rules.yml#alert:..Consul(AgentDown|Slow) */consul.rules.test.yml#name:..ConsulAgentDown */rules/README.md#^##.ConsulAgentDown */consul.scrape.yml#target_label:..team
consul: { version: 2.1.1 }
gossip: true
tls: true
acl: true
datacenters:
  dc1:
    servers: { services: { node: { port: 9100 } }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
prometheus:
  scrape_agents: true
  alertmanagers: []
  alerts:
    labels: { team: platform }
    rules:
      ConsulAgentDown: { for: 30m, labels: { severity: critical, tier: 1 } }
      ConsulSlowCommit: false
  jobs: { node: { services: [node], labels: { team: shop } } }
