# A production cluster: three servers in three zones, encrypted gossip, TLS, and ACLs that deny by default.
# Check it with: consulgen lint FILE --profile production. To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul
  client_addr: 0.0.0.0                # for HTTPS and DNS; plain HTTP stays local

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: { https: true }
acl: true
ui: true                              # the web UI, on the servers

datacenters:
  dc1:
    # firewall: nftables              # or firewalld, ufw
    # networks: [10.0.0.0/16]         # firewalls accept these, and don't list each agent
    servers:
      # All clients of a load balancer share its address.
      agent: { limits: { http_max_conns_per_client: 1000 } }
      hosts:
        server1: { address: 10.0.1.10, zone: a }
        server2: { address: 10.0.2.10, zone: b }
        server3: { address: 10.0.3.10, zone: c }
    clients:
      services:                       # services on every client
        node-exporter:
          port: 9100
          tags: [metrics]
          checks: [{ http: "http://${address}:9100/metrics", interval: 10s }]
      hosts:
        "web[01:12]": { address: "10.0.4.[1:12]" }
    load_balancers:
      listeners: { servers: [https], clients: [dns] }
      hosts:
        "lb[1:2]": { address: "10.0.5.[1:2]" }

prometheus:
  scrape_agents: true
  # alerts: true                      # alert rules; Consul 2.0.2 to 2.0.x lacks some of their metrics
  # alertmanagers: [10.0.9.1:9093]    # who gets them
  jobs:
    node-exporter: { tags: [metrics] }
