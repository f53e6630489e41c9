# Without ACLs and gossip encryption, no rule about them fires.
consulgen: 1
consul: { version: 2.1.0 }
deploy: { api: "http://consul.example.org", allow_http: true }
agent: { retry_join: [consul.example.org], disable_keyring_file: true }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { pool: { size: 3 }, apps: { nomad-server: {}, vault: {} } }
    clients:
      groups:
        workers:
          pool: { values_command: [/usr/local/bin/facts], values: [team] }
          apps: { nomad-client: {}, traefik: {}, patroni: { scope: db } }
          services: { web: { name: "web-${values.team}", port: 80 } }
