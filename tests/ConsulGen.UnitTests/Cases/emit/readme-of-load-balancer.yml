# Others manage all agents, so the bundle has no version of Consul and no secret.
# snapshot: README.md */haproxy.cfg
consul: { version: 1.21.4 }
deploy: { vendor: true }
agent: { client_addr: 0.0.0.0, ports: { https: 8501 }, tls: { https: { ca_file: /etc/consul.d/ca.pem, cert_file: /etc/consul.d/a.pem, key_file: /etc/consul.d/a.key, verify_incoming: true } } }
datacenters:
  dc1:
    servers: { managed: false, hosts: { s1: { address: 10.0.0.1 } } }
    load_balancers: { software: haproxy, listeners: { servers: [https] }, hosts: { lb1: { address: 10.0.2.1 } } }
lint: { ignore: { single-server: a short snapshot, api-without-acl: another topic, connection-limit-behind-proxy: another topic } }
