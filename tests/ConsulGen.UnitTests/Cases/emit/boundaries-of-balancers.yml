# Two shared addresses end in 255, so the second ID starts again at 1. Before Consul 1.14, `grpc` has TLS too, so the
# client's certificate names its load balancer. A `ca_file` wins over a `ca_path`, an offset is negative, and the name
# of a sidecar has a dot.
# snapshot: */lb1/*/keepalived.conf#virtual_router_id|script." */c1/*/consul.hcl */s1/*/consul.hcl#ca_
# snapshot: */s1/install.conf#/cas */s1/*-backup#-http-addr */s1/*/consul.service#^ExecStartPost
# snapshot: */consul.scrape.yml#regex:|server:
consul: { version: 1.13.9 }
tls: { https: true, clients: auto_encrypt }
agent: { client_addr: 0.0.0.0, primary_datacenter: dc1, connect: { enabled: true }, ports: { grpc: 8502 } }
prometheus: { jobs: { web: { tags: [web] } } }
lint:
  ignore: { api-without-acl: another topic, known-bad-release: old }
datacenters:
  dc1:
    servers:
      backup: true
      systemd: { Unit: { Before: shop.service } }
      agent: { ports: { http: -1 }, tls: { defaults: { ca_path: /etc/consul.d/cas } } }
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      services: { web: { port: 80, tags: [web], connect: { sidecar_service: { name: web.proxy } } } }
      hosts: { c1: { address: 10.0.0.11 } }
    load_balancers:
      vip: 10.0.1.255
      listeners: { clients: [grpc] }
      hosts: { "lb[1:2]": { address: "10.0.0.[20:21]" } }
  dc2:
    port_offset: -1000
    servers: { hosts: { "t[1:3]": { address: "10.1.0.[1:3]" } } }
    load_balancers:
      vip: 10.0.2.255
      listeners: { servers: [https] }
      hosts: { "lc[1:2]": { address: "10.0.0.[20:21]" } }
