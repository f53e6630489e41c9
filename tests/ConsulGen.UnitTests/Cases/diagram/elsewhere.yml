consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
datacenters:
  empty: {}
  theirs:
    clients:
      agent: { retry_join: [10.9.9.9] }
      hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } }
prometheus: { scrape_agents: true, jobs: { web: { tags: [web] } } }
