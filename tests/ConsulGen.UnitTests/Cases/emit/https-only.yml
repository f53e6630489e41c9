# Agents that speak HTTPS only are scraped so, with a certificate where they ask for one, and discovery asks every server where there is no load balancer.
# snapshot: */s1/*.hcl */consul.scrape.yml
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, ports: { http: -1, https: 8501 }, tls: { https: { ca_file: /etc/consul.d/ca.pem, cert_file: /etc/consul.d/a.pem, key_file: /etc/consul.d/a-key.pem, verify_incoming: true } } }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
prometheus:
  scrape_agents: true
  token_file: /etc/prometheus/consul.token
  scrape_interval: 30s
  jobs:
    web: { tags: ["web.v1+x"], metrics_path: "/m?format=prometheus&name%5B%5D=a+b&name[]=c&all", scheme: https, scrape_interval: 5s, meta_labels: [team] }
lint: { ignore: { undeclared-service: no instance is needed here } }
