# For LateNetworkTests.
consul: { version: 1.21.4 }
acl: false
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
