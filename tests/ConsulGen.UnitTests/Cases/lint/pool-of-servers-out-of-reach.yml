consulgen: 1
consul: { version: 1.21.4 }
deploy: { api: "https://consul.example.org:8501" }
tls: { https: true }
acl: true
firewall: nftables
agent: { retry_join: [consul.example.org], client_addr: "127.0.0.1 ${address}" }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { pool: { size: 4 } }
    clients: { pool: {} }
