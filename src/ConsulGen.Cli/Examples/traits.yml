consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
traits:
  monitored:
    services: { node-exporter: { port: 9100 } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      traits: [monitored]
      hosts:
        "web[1:2]": { address: "10.0.1.[1:2]" }
