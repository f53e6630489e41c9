consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
    clients:
      services: { web: { port: 80, tags: [web] } }
      hosts:
        "client[1:10]": { address: "10.0.1.[1:10]", zone: a }
    load_balancers:
      listeners: { servers: [server, serf_lan, http], clients: [dns] }
      hosts:
        lb1: { address: 10.0.0.10 }
        lb2: { address: 10.0.0.11 }
prometheus: { scrape_agents: true, jobs: { web: { tags: [web] } } }
