# A rule for all of IPv6 is split into two halves, because ufw would show it like a rule for everyone.
# snapshot: */s1/*/consul-ufw#^allow.*8600
consul: { version: 1.21.4 }
agent: { addresses: { dns: "::" } }
firewall: { tool: ufw, allow: { dns: ["::/0"] } }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "fd00::[1:3]" } } } } }
