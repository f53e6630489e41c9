consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
port_sets: { second: { http: 28500, dns: 28600 } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      hosts:
        web1: { address: 10.0.1.1, port_set: second }
