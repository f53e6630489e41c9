# The primary is the first datacenter that reaches the others: `a` has no WAN port, so it is its own, and `b` is the
# primary of `c`. A server joins at most 64 others, and a client all. Nobody joins a closed WAN port.
# snapshot: */a1/*/consul.hcl */b1/*/consul.hcl */b3/*/consul.hcl */c1/*/consul.hcl */c66/*/consul.hcl
# snapshot: */web1/*/consul.hcl */web1/*.nft#elements|dport README.md#keeps.working|more|wan\.|^\|.`consul`
consul: { version: 1.21.4 }
acl: true
datacenters:
  a:
    servers:
      hosts:
        a1: { address: 10.0.0.1, agent: { ports: { serf_wan: 0 } }, port_offset: 100 }
        a2: { address: 10.0.0.2, agent: { ports: { serf_wan: -1 } } }
  b:
    servers:
      hosts:
        b1: { address: 10.1.0.1, wan_address: b1.example.org }
        b2: { address: 10.1.0.2, agent: { ports: { serf_wan: 8312 } } }
        b3: { address: 10.1.0.3, agent: { ports: { serf_wan: -1 } } }
  c:
    servers:
      hosts:
        "c[1:66]": { address: "10.2.0.[1:131:2]" }
    clients: { hosts: { web1: { address: 10.2.1.1, firewall: nftables } } }
lint:
  ignore:
    even-server-count: the topic
    implicit-primary-datacenter: the topic
    server-not-in-wan: the topic
    too-many-servers: the topic
