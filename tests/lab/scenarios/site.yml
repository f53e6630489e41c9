consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true, limits: { http_max_conns_per_client: 1000 } }
gossip: true
tls: true
acl:
  api_tokens:
    colleagues: { policies: [builtin/global-read-only] }
firewall: nftables
ui: true
lint: { ignore: { single-server: a test cluster } }
traits:
  published:
    site:
      server_name: "${node_name}.example.org"
      ssl_certificate: /etc/ssl/site.pem
      ssl_certificate_key: /etc/ssl/site.key
      auth_basic_user_file: /etc/nginx/consul.htpasswd
      allow: [10.255.255.254]
      deny_paths: [/v1/agent/host]
datacenters:
  dc1:
    servers:
      traits: [published]
      hosts:
        server1: { address: 10.0.0.1 }
    load_balancers:
      traits: [published]
      hosts:
        lb1: { address: 10.0.0.11 }
