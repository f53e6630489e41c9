# snapshot: */haproxy.cfg */keepalived.conf
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 }, primary_datacenter: dc1 }
datacenters:
  dc1:
    servers: { hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      software: haproxy
      vip: 10.0.0.100
      listeners: { servers: [http] }
      hosts: { "lb[1:2]": { address: "10.0.0.[9:10]" } }
  dc2:
    servers: { hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } }
    load_balancers:
      software: haproxy
      vip: 10.1.0.100
      port_offset: 10
      listeners: { servers: [http] }
      # lb1 is on a machine of dc1's load balancers. lb2 is not, but needs the same virtual_router_id as lb1.
      hosts: { lb1: { address: 10.0.0.9 }, lb2: { address: 10.0.0.11 } }
lint: { ignore: { api-without-acl: not what this case is about } }
