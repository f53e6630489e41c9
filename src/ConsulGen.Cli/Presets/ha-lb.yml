# Three servers and two clients, two nginx load balancers, and Prometheus, which finds services through Consul.
# To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul
  client_addr: 0.0.0.0                # for HTTPS and DNS; plain HTTP stays local
  # All clients of a load balancer share its address.
  limits: { http_max_conns_per_client: 1000 }

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: { https: true }
acl: true

services:                             # services on every agent
  local-node-exporter:                # an ID that no registration through the load balancer should use
    name: node-exporter
    port: 9100
    tags: [metrics]
    checks: [{ http: "http://${address}:9100/metrics", interval: 10s }]

datacenters:
  dc1:
    # firewall: nftables              # or firewalld, ufw
    # networks: [10.0.0.0/16]         # firewalls accept these, and don't list each agent
    servers:
      hosts:
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
    clients:
      hosts:
        "client[1:2]": { address: "10.0.1.[1:2]" }
    load_balancers:
      listeners: { clients: [https, dns] }
      hosts:
        "lb[1:2]": { address: "10.0.2.[1:2]" }

prometheus:
  scrape_agents: true
  # alerts: true                      # alert rules; Consul 2.0.2 to 2.0.x lacks some of their metrics
  # alertmanagers: [10.0.9.1:9093]    # who gets them
  jobs:
    node-exporter: { tags: [metrics] }
