# keepalived checks the HTTP listener even if it isn't the first one, because it shows whether the agent has a leader.
# snapshot: */lb1/*/keepalived.conf#script."
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      vip: 10.0.2.100
      listeners: { servers: [server, http] }
      hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } }
lint: { ignore: { api-without-acl: another topic, gossip-behind-proxy: only such a listener precedes http } }
