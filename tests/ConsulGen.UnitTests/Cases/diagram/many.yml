consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers:
      hosts: { "s[01:11]": { address: "10.0.0.[1:11]" } }
    clients:
      groups:
        g1: { zone: z1, services: { s1: { port: 8001 } }, hosts: { "g1-[1:200]": { address: "10.0.1.[1:200]" } } }
        g2: { zone: z2, services: { s2: { port: 8002 } }, hosts: { "g2-[1:200]": { address: "10.0.2.[1:200]" } } }
        g3: { zone: z3, services: { s3: { port: 8003 } }, hosts: { "g3-[1:200]": { address: "10.0.3.[1:200]" } } }
        g4: { zone: z4, services: { s4: { port: 8004 } }, hosts: { "g4-[1:200]": { address: "10.0.4.[1:200]" } } }
        g5: { zone: z5, services: { s5: { port: 8005 } }, hosts: { "g5-[1:200]": { address: "10.0.5.[1:200]" } } }
        g6: { zone: z6, services: { s6: { port: 8006 } }, hosts: { "g6-[1:200]": { address: "10.0.6.[1:200]" } } }
        g7: { zone: z7, services: { s7: { port: 8007 } }, hosts: { "g7-[1:200]": { address: "10.0.7.[1:200]" } } }
        g8: { zone: z8, services: { s8: { port: 8008 } }, hosts: { "g8-[1:200]": { address: "10.0.8.[1:200]" } } }
        g9: { zone: z9, services: { s9: { port: 8009 } }, hosts: { "g9-[1:200]": { address: "10.0.9.[1:200]" } } }
    load_balancers:
      listeners: { servers: [http], clients: [http] }
      hosts: { "lb[1:6]": { address: "10.0.100.[1:6]", port_offset: 1000 } }
prometheus:
  scrape_agents: true
  jobs: { a: { tags: [a] }, b: { tags: [b] } }
