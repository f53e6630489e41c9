# The inventory's dependencies are added to those of the template, and don't replace them.
# snapshot: */s1/*/consul.service#^(Wants|After|Requires)=
consul: { version: 1.21.4 }
systemd:
  Unit: { Wants: time-sync.target, After: time-sync.target, Requires: [srv.mount, var.mount] }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
