# Only the second load balancer of the machine has backends with names. The smaller of two timeouts limits the wait.
# snapshot: */lb1/*/haproxy/* */s1/*/consul.service#^ExecStartPost|Timeout
consul: { version: 1.21.4 }
gossip: true
tls: true
acl: true
agent: { client_addr: 0.0.0.0, primary_datacenter: dc1, limits: { http_max_conns_per_client: 5000 } }
datacenters:
  dc1:
    servers:
      hosts: { "s[1:3]": { address: "10.1.0.[1:3]" } }
    load_balancers:
      software: haproxy
      listeners: { servers: [http] }
      hosts: { lb1: { address: 10.0.0.9 } }
  dc2:
    servers:
      hosts: { "t[1:3]": { address: "t[1:3].example.org" } }
    load_balancers:
      software: haproxy
      port_offset: 10000
      listeners: { servers: [http] }
      hosts: { lb2: { address: 10.0.0.9 } }
systemd: { Unit: { Before: shop.service }, Service: { TimeoutStartSec: 20s, TimeoutSec: 50s } }
lint: { ignore: { api-unencrypted: a test } }
