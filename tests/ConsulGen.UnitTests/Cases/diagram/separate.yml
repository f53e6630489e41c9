# Nothing leads from one cluster to the other.
consul: { version: 1.18.2 }
federation: none
datacenters:
  east: { servers: { hosts: { "e[1:3]": { address: "192.0.2.[1:3]" } } } }
  west: { servers: { hosts: { "w[1:3]": { address: "198.51.100.[1:3]" } } } }
