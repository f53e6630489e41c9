consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, disable_update_check: true }
kv: { "config/shop,prod/data": "limit: 5", "config/My Shop/limit": 5 }
gossip: false
tls: false
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3 }
    clients:
      agent: { limits: { http_max_conns_per_client: 1000 } }
      hosts:
        web1: { address: 10.0.1.1, services: { web: { port: 80 } } }
        api1: { address: 10.0.1.2, services: { api: { port: 80 } } }
    load_balancers:
      listeners: { clients: [http] }
      hosts:
        lb1: { address: 10.0.0.10 }
