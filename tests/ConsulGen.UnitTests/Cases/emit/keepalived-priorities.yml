# Each load balancer has a lower priority than the one before it.
# snapshot: */keepalived.conf
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      vip: 10.0.2.100
      listeners: { servers: [http] }
      hosts: { "lb[1:4]": { address: "10.0.2.[1:4]" } }
lint: { ignore: { api-without-acl: another topic } }
