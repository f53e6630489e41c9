# snapshot: */keepalived.conf */keepalived.service.d/consul.conf */lb1/install.conf
consul: { version: 1.21.4, binary: /opt/bin/consul }
datacenters:
  dc1:
    servers: { agent: { client_addr: 0.0.0.0 }, hosts: { server1: { address: 10.0.0.1 } } }
    load_balancers: { vip: 10.0.2.100, hosts: { lb1: { address: 10.0.2.1 } } }
