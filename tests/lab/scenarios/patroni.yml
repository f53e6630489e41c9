consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: true
tls: { https: true }
acl: true
datacenters:
  dc1:
    servers:
      hosts: { server1: { address: 10.0.0.1 } }
    clients:
      apps: { patroni: { scope: main } }
      hosts: { "db[1:2]": { address: "10.0.1.[1:2]" } }
