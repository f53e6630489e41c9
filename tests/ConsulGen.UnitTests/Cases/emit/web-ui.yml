# snapshot: */server1/*/consul.hcl */server1/*.nft */web1/*/consul.hcl */old1/*/consul.hcl
# The top's `ui` is for servers. old1 asks for it too, and has the key of its version.
consul: { version: 1.21.4 }
tls: true
acl:
  api_tokens: { colleagues: { policies: [builtin/global-read-only] } }
firewall: { tool: nftables, allow: { https: 10.8.0.1 } }
ui: { allow: [10.9.0.0/16] }
lint: { ignore: { default-token-exposed: a test, single-server: short, versions-too-far-apart: shows the old key } }
datacenters:
  dc1:
    servers:
      hosts: { server1: { address: 10.0.0.1 } }
    clients:
      hosts:
        web1: { address: 10.0.1.1 }
        old1: { address: 10.0.1.2, ui: true, consul: { version: 1.8.19 } }
