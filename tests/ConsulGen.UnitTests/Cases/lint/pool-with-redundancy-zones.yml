# Only half of these servers would be voters.
consulgen: 1
consul: { version: 2.1.0+ent }
deploy: { api: "http://127.0.0.1:8500" }
agent:
  retry_join: [consul.example.org]
  license_path: /etc/consul.d/consul.hclic
  autopilot: { redundancy_zone_tag: zone }
  node_meta: { zone: "${values.zone}" }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { pool: { size: 6, values_command: [/usr/local/bin/facts], values: [zone] } }
lint: { ignore: { even-server-count: "three zones" } }
