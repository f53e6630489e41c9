# One file of Prometheus gets the CAs of both clusters. A secret of the author comes from a variable.
# Servers renew the certificates of some clients, so only those of servers have an alert.
# snapshot: README.md prometheus/rules/consul.rules.yml
consul: { version: 1.21.4 }
federation: none
imported: true
tls: { https: true }
acl: true
secrets: { api: { env: UI_METRICS_KEY } }
agent:
  client_addr: 0.0.0.0
  ui_config: { metrics_proxy: { base_url: "https://metrics.example.org", add_headers: [{ name: X-Key, value: { secret: api } }] } }
datacenters:
  a:
    servers: { hosts: { a1: { address: 10.0.0.1 } } }
    clients: { hosts: { own: { address: 10.0.1.1 }, renewed: { address: 10.0.1.2, tls: { clients: auto_encrypt } } } }
  b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], ca_file: /etc/prometheus/consul-ca.pem }
lint: { ignore: { single-server: a short snapshot } }
