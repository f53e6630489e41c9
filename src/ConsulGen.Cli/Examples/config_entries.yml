consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
config_entries: [{ kind: service-defaults, name: web, protocol: http }]
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      services: { web: { port: 80 } }
      hosts:
        "web[1:2]": { address: "10.0.1.[1:2]" }
