# Each load balancer program, with a shared address. Other snapshots show how their files differ from these.
# snapshot nginx: */lb1/*/nginx/* */lb1/*-nginx.conf */lb1/*.nft */lb1/install.conf
# snapshot haproxy: */haproxy.cfg */consul-haproxy.service */lb2/install.conf
# snapshot setup: */lb?/setup.sh
# snapshot keepalived: */lb1/*keepalived* */lb1/*-vip*
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      vip: 10.0.2.100
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.2.1, firewall: nftables }
        lb2: { address: 10.0.2.2, software: haproxy }
lint: { ignore: { api-without-acl: another topic } }
