# Each cluster issues its own client certificate, so each has a job, even without tokens. An agent without an HTTP API
# has no target. A timeout that equals the interval keeps its spelling.
# snapshot: prometheus/consul.scrape.yml
consul: { version: 1.21.4 }
federation: none
tls: { https: true }
agent: { client_addr: 0.0.0.0, tls: { https: { verify_incoming: true } } }
datacenters:
  a:
    servers: { hosts: { a1: { address: 10.0.0.1 } } }
    clients:
      agent: { ports: { http: -1, https: -1 } }
      hosts: { closed: { address: 10.0.1.1 } }
  b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
prometheus: { scrape_agents: true, scrape_interval: 60s, global: { scrape_timeout: 1m, rule_query_offset: 5s } }
lint: { ignore: { single-server: a short snapshot } }
