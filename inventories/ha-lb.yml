# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Consul 1.8.4 is old, and gets no more security fixes. For a new cluster, start with `consulgen init`.
#
# Three servers, and two clients behind an nginx load balancer. Prometheus finds node-exporter through Consul.
consulgen: 1
name: ha-lb

consul:
  version: 1.8.4
  binary: /usr/local/bin/consul
  config_dir: /etc/consul
  config_format: json
  unit_dir: /lib/systemd/system

agent:
  data_dir: /data/consul/data
  log_file: /data/consul/log/consul.log
  log_rotate_max_files: 7
  log_level: INFO
  log_rotate_duration: 24h
  client_addr: 0.0.0.0
  advertise_addr: "${address}"
  ui: true

services:
  # Programs register more exporters through lb1. With the ID node-exporter, one would replace a client's own.
  local-node-exporter:
    name: node-exporter
    address: "${address}"
    port: 9100
    tags: [node-exporter]
    meta: { app: elasticsearch, team: bigdata, project: log-analyze }
    enable_tag_override: false
    checks: [{ http: "http://${address}:${port}/metrics", interval: 10s }]
    weights: { passing: 10, warning: 1 }

acl: false # a trusted network

datacenters:
  dc1:
    servers:
      consul: { unit: consul-server }
      hosts:
        node1: { address: 172.16.0.1, zone: a }
        node2: { address: 172.16.0.2, zone: b }
        node3: { address: 172.16.0.3, zone: c }
    clients:
      consul: { unit: consul-client }
      agent:
        # All clients of the load balancer share its address, and the default limit is 200 connections.
        limits: { http_max_conns_per_client: 1000 }
      hosts:
        "node[4:5]": { address: "172.16.0.[4:5]" }
    load_balancers:
      listeners:
        servers: [server, serf_lan, serf_wan]
        clients: [http, dns]
      hosts:
        lb1: { address: 172.16.0.10 }

prometheus:
  scrape_agents: true
  jobs:
    consul-node-exporter:
      tags: [node-exporter]
      meta_labels: [app, team, project]
  alerts: true
  alertmanagers: [] # our own Prometheus configuration has them

lint:
  ignore:
    api-without-acl: this example keeps the settings of a cluster that ran without ACLs in a private network
    gossip-behind-proxy: agents from before the move to retry_join still make their first contact through lb1
