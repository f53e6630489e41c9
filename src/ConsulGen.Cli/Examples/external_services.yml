consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      hosts: { web1: { address: 10.0.1.1 } }
    external_services:
      nas1:  # has no Consul agent
        address: 10.0.9.1
        registered_by: web1
        services:
          nfs: { port: 2049, checks: [{ tcp: "${address}:2049", interval: 10s }] }
