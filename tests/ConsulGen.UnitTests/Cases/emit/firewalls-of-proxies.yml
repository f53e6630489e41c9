# Each proxy waits for its firewall. Only our own instance of HAProxy refuses to start without it.
# snapshot: */lb*/*consulgen-firewall.conf */lb*/*-firewall.service#^Before=
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
acl: true
firewall: nftables
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.2.1, firewall: firewalld }
        lb2: { address: 10.0.2.2, software: haproxy }
