# The agents have no CA file, so programs use the CAs of their system.
# snapshot: */consul-apps/* */consul.scrape.yml README.md
consul: { version: 1.21.4 }
agent:
  client_addr: 0.0.0.0
  ports: { http: -1, https: 8501 }
  tls: { https: { cert_file: /etc/consul.d/public.pem, key_file: /etc/consul.d/public-key.pem } }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1, apps: { consul-template: {} } } } }
prometheus: { scrape_agents: true }
lint: { ignore: { single-server: a short snapshot, api-without-acl: another topic } }
