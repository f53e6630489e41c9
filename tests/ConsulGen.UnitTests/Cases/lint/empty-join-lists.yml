consul: { version: 1.21.4 }
federation: none
datacenters:
  dc1: { servers: { agent: { retry_join: [] }, hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } } }
  dc2: { servers: { agent: { retry_join: null }, hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } } }
