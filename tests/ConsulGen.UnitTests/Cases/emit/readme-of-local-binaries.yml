# snapshot: README.md#binaries
consul: { version: 1.21.4, install: local }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
