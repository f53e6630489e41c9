# snapshot: */haproxy.cfg */keepalived.conf */stream.d/* */consul-lb.nft
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 }, primary_datacenter: dc1 }
firewall: nftables
datacenters:
  dc1:
    servers: { hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        nginx-a: { address: 10.0.0.8 }
        haproxy-a: { address: 10.0.0.9, software: haproxy, vip: 10.0.0.100 }
        haproxy-b: { address: 10.0.0.10, software: haproxy, vip: 10.0.0.100 }
  dc2:
    servers: { hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } }
    load_balancers:
      listeners: { servers: [http] }
      port_offset: 10
      hosts:
        nginx-a: { address: 10.0.0.8 }
        haproxy-a: { address: 10.0.0.9, software: haproxy, vip: 10.0.0.100 }
        haproxy-b: { address: 10.0.0.10, software: haproxy, vip: 10.0.0.100 }
lint: { ignore: { api-without-acl: not what this case is about } }
