# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Three servers in three zones, twelve clients and two load balancers, with TLS, gossip encryption and ACLs. The cluster
# keeps working if one zone fails. It passes `consulgen lint --profile production`.
consulgen: 1
name: production

consul: { version: 2.1.1 }

agent:                                # for every agent, with Consul's own keys
  data_dir: /opt/consul
  client_addr: 0.0.0.0                # for HTTPS and DNS. HTTP listens only on 127.0.0.1.
  domain: consul
  ui_config: { enabled: true }

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: { https: true }
acl: true

services:                             # for every agent
  node-exporter:
    port: 9100
    tags: [metrics]
    checks: [{ http: "http://${address}:${port}/metrics", interval: 10s }]

datacenters:
  dc1:
    servers:
      # All clients of a load balancer share its address, and the default limit is 200 connections.
      agent: { limits: { http_max_conns_per_client: 1000 } }
      hosts:
        server1: { address: 10.0.1.10, zone: a }
        server2: { address: 10.0.2.10, zone: b }
        server3: { address: 10.0.3.10, zone: c }
    clients:
      services:
        web:
          port: 8080
          checks: [{ http: "http://${address}:${port}/health", interval: 10s }]
      groups:
        zone-a: { zone: a, hosts: { "web[01:04]": { address: "10.0.1.[21:24]" } } }
        zone-b: { zone: b, hosts: { "web[05:08]": { address: "10.0.2.[21:24]" } } }
        zone-c: { zone: c, hosts: { "web[09:12]": { address: "10.0.3.[21:24]" } } }
    load_balancers:
      listeners: { servers: [https], clients: [dns] }
      hosts:
        lb1: { address: 10.0.1.5 }
        lb2: { address: 10.0.2.5 }

prometheus:
  scrape_agents: true
  jobs:
    node-exporter: { tags: [metrics] }
  alerts: true
  alertmanagers: ["10.0.9.1:9093"]
  dashboard: true
