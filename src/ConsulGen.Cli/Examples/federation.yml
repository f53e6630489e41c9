consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul, primary_datacenter: dc1 }
federation: wan
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
  dc2:
    servers:
      hosts:
        "other[1:3]": { address: "10.1.0.[1:3]" }
