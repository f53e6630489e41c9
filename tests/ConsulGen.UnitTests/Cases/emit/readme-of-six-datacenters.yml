# Six is the most datacenters whose members the diagram shows.
# snapshot: README.md#datacenter.dc6
consul: { version: 1.21.4 }
agent: { primary_datacenter: dc1 }
datacenters:
  dc1: { servers: { hosts: { "s1-[1:3]": { address: "10.1.0.[1:3]" } } } }
  dc2: { servers: { hosts: { "s2-[1:3]": { address: "10.2.0.[1:3]" } } } }
  dc3: { servers: { hosts: { "s3-[1:3]": { address: "10.3.0.[1:3]" } } } }
  dc4: { servers: { hosts: { "s4-[1:3]": { address: "10.4.0.[1:3]" } } } }
  dc5: { servers: { hosts: { "s5-[1:3]": { address: "10.5.0.[1:3]" } } } }
  dc6: { servers: { hosts: { "s6-[1:3]": { address: "10.6.0.[1:3]" } } } }
