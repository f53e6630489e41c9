consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, disable_update_check: true }
gossip: {}
tls: {}
acl: {}
lint: { ignore: { api-unencrypted: a lab } }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      groups:
        web:
          services:
            web: { port: 80, checks: [{ http: "http://${address}/", interval: 1s }] }
          hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }
        shop:
          services:
            shop: { port: 80, checks: [{ http: "http://${address}/", interval: 1s }] }
          hosts: { "shop[1:2]": { address: "10.0.2.[1:2]" } }
