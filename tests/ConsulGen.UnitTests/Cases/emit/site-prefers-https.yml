# If a load balancer forwards both HTTP and HTTPS, its site reaches the agents over HTTPS.
# snapshot: */zz-*.conf#^upstream|proxy_pass|proxy_ssl_verify.on
consul: { version: 1.21.4 }
tls: { https: true }
acl: true
ui: true
lint: { ignore: { api-unencrypted: a test, single-server: a small example } }
agent: { addresses: { http: 0.0.0.0 }, ports: { http: 8500 }, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    load_balancers:
      listeners: { servers: [http, https] }
      site: { server_name: consul.example.org }
      hosts: { lb1: { address: 10.0.2.1 } }
