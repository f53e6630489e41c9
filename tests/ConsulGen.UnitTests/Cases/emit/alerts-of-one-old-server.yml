# One server before 1.12.3 has only autopilot's metric, and its leader can't change. No job needs Consul's catalog.
# snapshot: */consul.rules.yml */consul.rules.test.yml#series: README.md#^##.Members prometheus/README.md */stream.d/consul.conf
consul: { version: 1.11.11 }
agent: { client_addr: 0.0.0.0 }
tls: true
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1, agent: { ports: { grpc: 8502 } } } } }
    load_balancers: { listeners: { servers: [grpc, dns] }, hosts: { lb1: { address: 10.0.2.1 } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
lint: { ignore: { single-server: the topic, api-without-acl: another topic } }
