consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
datacenters:
  north:
    servers:
      hosts: { "north[1:3]": { address: "10.1.0.[1:3]" } }
    clients:
      groups:
        web: { services: { web: { port: 80 } }, hosts: { "web[01:40]": { address: "10.1.1.[1:40]" } } }
        old: { consul: { version: 1.20.6 }, hosts: { "old[1:2]": { address: "10.1.2.[1:2]" } } }
  south:
    servers:
      hosts: { "south[1:3]": { address: "10.2.0.[1:3]" } }
    load_balancers:
      listeners: { servers: [http] }
      hosts: { lb-south: { address: 10.2.0.10 } }
  west:
    servers:
      hosts: { "west[1:3]": { address: "10.3.0.[1:3]", port_offset: 10000 } }
prometheus: { scrape_agents: true }
