# A proxy with its own certificate forwards to the servers' plain HTTP.
consulgen: 1
consul: { version: 2.1.0 }
deploy: { api: "https://consul.example.org" }
agent: { retry_join: [consul.example.org] }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { pool: { size: 3 } }
