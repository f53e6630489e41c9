# What each form of a job selects, and which labels it adds. Only the servers' own metrics are scraped.
# snapshot: */consul.scrape.yml
consulgen: 1
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, ports: { server: 8310, grpc: 8502 } }
prometheus:
  scrape_agents: servers
  jobs:
    all: { services: [], consul_labels: [], relabel_configs: [{ target_label: team, replacement: ops }] }
    names: { services: [web, vault], consul_labels: [node, meta] }
    names-and-tag: { services: [nomad, nomad-client], tags: [http], consul_labels: [] }
    tags: { tags: [metrics, "a,b"], consul_labels: [service], meta_labels: [team] }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients:
      services:
        api: { port: 81, connect: { sidecar_service: { name: api.envoy } } }
        web: { port: 80, tags: [metrics, "a,b"], connect: { sidecar_service: { name: web-envoy } } }
      hosts: { web1: { address: 10.0.1.1 } }
lint:
  ignore: { api-without-acl: not what this case is about, single-server: not what this case is about }
