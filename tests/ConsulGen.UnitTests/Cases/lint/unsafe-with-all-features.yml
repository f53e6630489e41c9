# TLS and ACLs are on, but a client can pose as a server, and an outage turns the ACLs off.
consulgen: 1
consul: { version: 2.1.0 }
tls: true
acl: true
agent:
  acl: { down_policy: allow, enable_key_list_policy: true }
  tls: { internal_rpc: { verify_server_hostname: false } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
lint:
  severity: { rpc-unencrypted: error, acl-off: error }
