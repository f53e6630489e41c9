consulgen: 1
name: prod
consul: { version: 1.21.4 }
deploy: { api: "https://10.255.255.254:8443" }
agent: { disable_update_check: true }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
lint: { ignore: { api-without-acl: the lab has its own network } }
acl: false
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    agent: { retry_join: [consul-servers] }
    servers:
      pool: { size: 3 }
      agent: { client_addr: 0.0.0.0 }
      backup: { after: [curl, -fsST, "${file}", "http://10.255.255.254:8098/backup"] }
    clients:
      groups:
        api: { pool: { values_command: [cat, /etc/facts.json], values: [node_name], node_prefix: ip- } }
        search: { pool: { values_command: [cat, /etc/facts.json], values: [node_name], node_prefix: ip- } }
