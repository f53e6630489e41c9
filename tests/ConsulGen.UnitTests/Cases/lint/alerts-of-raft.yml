# 2.0.2 to 2.0.4 do not measure Raft, which two of the alerts read; of an agent without a release nobody knows.
lint: { ignore: { single-server: "each stands for itself" } }
agent: { data_dir: "/opt/${node_name}", client_addr: 0.0.0.0, retry_join_wan: null }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
datacenters:
  dc1: { servers: { consul: { version: 2.0.1 }, hosts: { s0: { address: 10.0.0.1 } } } }
  dc2: { servers: { consul: { version: 2.0.2 }, hosts: { s1: { address: 10.0.1.1 } } } }
  dc3: { servers: { consul: { version: 2.0.4 }, hosts: { s2: { address: 10.0.2.1 } } } }
  dc4: { servers: { consul: { version: 2.1.0 }, hosts: { s3: { address: 10.0.3.1 } } } }
  dc5: { servers: { consul: { version: 2.1.0 }, hosts: { s4: { address: 10.0.4.1 } } } }
