consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true, limits: { http_max_conns_per_client: 1000 } }
gossip: true
tls: false
acl: true
ui: true
lint: { ignore: { restriction-bypassed: the scenario calls both, single-server: a test cluster } }
datacenters:
  dc1:
    servers:
      site: { server_name: consul.example.org, allow: [10.0.0.0/8] }
      hosts:
        server1: { address: 10.0.0.1 }
    load_balancers:
      vip: 10.0.0.100
      agent: { ports: { http: 8500 } }
      listeners: { servers: [http] }
      hosts:
        lb1:
          address: 10.0.0.11
          site:
            server_name: consul.example.org
            ssl_certificate: /etc/ssl/consul.pem
            ssl_certificate_key: /etc/ssl/consul.key
            allow: [10.0.0.0/8]
        lb2: { address: 10.0.0.12, software: haproxy }
