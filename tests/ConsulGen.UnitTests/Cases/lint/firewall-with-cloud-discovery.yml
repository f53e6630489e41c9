# The firewalls accept only the listed addresses, so no other machine can join.
consulgen: 1
consul: { version: 1.21.4 }
firewall: nftables
agent: { retry_join: ["provider=aws tag_key=consul tag_value=prod"] }
datacenters:
  dc1:
    servers:
      agent: { leave_on_terminate: true }
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
