consulgen: 1
name: prod
consul: { version: 1.21.4 }
gossip: true
tls: true
acl: true
deploy: { vendor: true, ansible_inventory: ~/hosts.ini, secrets: ~/secrets }
agent: { disable_update_check: true }
kv:
  config/application/color: red
  config/shop/limit: 10
  "config/shop,prod/limit": 100
  config/front/title: Shop
datacenters:
  dc1:
    servers:
      agent: { acl: { enable_key_list_policy: true } }
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      groups:
        shops:
          apps: { shop: { preset: spring, user: nobody, uses: { keys: [config/shop/, "config/shop,prod/"] } } }
          hosts:
            "shop[1:2]": { address: "10.0.1.[1:2]" }
        fronts:
          apps: { front: { preset: spring, user: nobody, uses: { services: [shop] } } }
          hosts:
            front1: { address: 10.0.2.1 }
