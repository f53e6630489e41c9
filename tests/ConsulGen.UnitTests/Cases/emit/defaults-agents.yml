# Agents without security. Other snapshots show how their files differ from these.
# snapshot config: */s1/*.hcl */c1/*.hcl */c2/*.json
# snapshot units: */s1/*/consul.service */supervisor/*
# snapshot install: */s1/install.conf */c?/install.conf
# snapshot setup: */setup.sh
# snapshot scrape: prometheus/consul.scrape.yml
# snapshot readme: README.md
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      hosts:
        c1: { address: 10.0.1.1, services: { web: { port: 80, tags: [metrics] } } }
        c2: { address: 10.0.1.2, consul: { service_manager: supervisor, config_format: json } }
prometheus: { scrape_agents: true, jobs: { web: { tags: [metrics] } } }
lint: { ignore: { api-without-acl: the topic } }
