# The machines for environments.sh, which writes its own inventories.
consul: { version: 1.21.4 }
acl: false
datacenters:
  dc1:
    servers:
      hosts: { "consul[1:3]": { address: "10.1.0.[1:3]" } }
    clients:
      hosts:
        consul4: { address: 10.1.0.4 }
        "web[1:2]": { address: "10.1.1.[1:2]" }
