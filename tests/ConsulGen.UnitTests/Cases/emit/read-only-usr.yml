# With a binary outside of /usr, a load balancer's script moves too.
# snapshot: */keepalived.conf */consul-keepalived.service */lb1/install.conf
consul: { version: 1.21.4, binary: /opt/bin/consul }
datacenters:
  dc1:
    servers:
      agent: { addresses: { dns: 0.0.0.0 } }
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    load_balancers:
      listeners: { servers: [dns] }
      vip: 10.0.2.100
      hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } }
