# The servers aren't in the inventory. A client before 1.4.0 still names a datacenter, because that turns its ACLs on.
# snapshot: */consul.hcl
consul: { version: 1.3.1 }
acl: true
datacenters:
  eu:
    clients:
      agent: { retry_join: [consul.example.org] }
      hosts: { c1: { address: 10.0.1.1 } }
