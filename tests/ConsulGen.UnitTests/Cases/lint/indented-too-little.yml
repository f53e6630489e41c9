consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
  clients:
    hosts: { web1: { address: 10.0.1.1 } }
  dc2:
    servers: {}
    hosts: { west1: { address: 10.1.0.1 } }
load_balancers:
  hosts: { lb1: { address: 10.0.2.1 } }
