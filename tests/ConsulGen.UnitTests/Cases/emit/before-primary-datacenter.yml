# Before 1.4.0 only acl_datacenter names the primary, and it would switch ACLs on: nothing is derived. Nor is there a
# gRPC port to move before 1.3.0.
# snapshot: */consul.hcl
consul: { version: 1.2.4 }
agent: { data_dir: /opt/consul }
lint: { ignore: { single-server: small on purpose } }
datacenters:
  a: { servers: { hosts: { a1: { address: 10.0.0.1, port_offset: 1000 } } } }
  b: { servers: { hosts: { b1: { address: 10.0.1.1 } } } }
