name: prod
consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://10.0.0.1:8501", secrets: ~/secrets }
gossip: true
tls: { https: true }
acl: true
agent: { disable_update_check: true, reconnect_timeout: 70h }
datacenters:
  dc1:
    servers:
      agent: { client_addr: "127.0.0.1 ${address}" }
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      services: { web: { port: 80, check: { http: "http://${address}/", interval: 1s, timeout: 3s } } }
      hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }
