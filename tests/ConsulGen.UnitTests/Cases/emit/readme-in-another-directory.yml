# The commands of the README name the bundle's directory if that isn't the usual one.
# output: bundles
# snapshot: README.md#bundles
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
