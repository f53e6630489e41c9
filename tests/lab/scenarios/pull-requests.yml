# Only the machines. The team's inventory is that of the README.
consul: { version: 1.21.4 }
acl: false
datacenters:
  dc1:
    servers:
      hosts: { "consul[1:3]": { address: "10.1.0.[1:3]" } }
    clients:
      hosts: { "web[1:3]": { address: "10.1.1.[1:3]" } }
