consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul, addresses: { dns: 0.0.0.0 } }
gossip: true
tls: true
acl: true
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    load_balancers:
      listeners: { clients: [dns] }
      hosts:
        lb1: { address: 10.0.2.1 }
    clients:
      hosts:
        "web[1:2]": { address: "10.0.1.[1:2]" }
