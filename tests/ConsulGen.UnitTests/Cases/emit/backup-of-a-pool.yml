# Each command of the script must find the API on its other port.
# snapshot: */consul-backup
consul: { version: 1.21.4 }
deploy: { api: "http://127.0.0.1:7500" }
agent: { retry_join: [consul.example.org], ports: { http: 7500 } }
datacenters:
  dc1:
    networks: [10.1.0.0/16]
    servers: { pool: { size: 5 }, backup: { after: [upload, "${file}"] } }
