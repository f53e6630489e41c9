# Before 1.9, the path of a request is in the name of its metric. The panels for the API show both forms.
# snapshot: grafana/*#consul_(api_)?http|consul_state_
consul: { version: 1.9.17 }
agent: { client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { consul: { version: 1.8.19 }, hosts: { c1: { address: 10.0.1.1 } } }
prometheus: { scrape_agents: true, dashboard: true }
lint: { ignore: { api-without-acl: another topic, known-bad-release: old versions are the topic } }
