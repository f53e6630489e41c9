# keepalived has no port to check, and nginx gets no stream block.
# snapshot: */lb1/*/keepalived.conf */lb1/setup.sh#^0
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    load_balancers: { vip: 10.0.2.100, listeners: { servers: [https] }, hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } } }
lint: { ignore: { single-server: a short snapshot, listener-without-backend: the topic } }
