consulgen: 1
consul: { version: 2.1.1 }
gossip: true
tls: true
acl:
  api_tokens: { colleagues: { policies: [builtin/global-read-only] } }
firewall: nftables
ui: { allow: [10.9.0.0/16] }  # https://10.0.0.1:8501
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
