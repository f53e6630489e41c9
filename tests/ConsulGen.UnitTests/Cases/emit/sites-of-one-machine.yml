# The load balancers of a machine share their files and one copy of the CA. An agent on it has its own site.
# snapshot: */zz-*#^upstream|server_name|listen|proxy_ssl_(name|trusted) */lb1/install.conf#^(site|binds|listens|nginx_file)=|ca.pem
consul: { version: 1.21.4 }
tls: true
acl: true
lint: { ignore: { api-unencrypted: a test, single-server: a small example } }
ui: true
agent: { primary_datacenter: east, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  east:
    servers: { hosts: { e1: { address: 10.0.0.1 } } }
    clients: { hosts: { tools: { address: 10.0.2.1, site: { server_name: local.example.org } } } }
    load_balancers:
      listeners: { servers: [https] }
      hosts: { lb1: { address: 10.0.2.1 } }
  west:
    servers: { hosts: { w1: { address: 10.1.0.1 } } }
    load_balancers:
      listeners: { servers: [https] }
      nginx: { listen: "9501" }
      site: { server_name: west.example.org }
      hosts: { lb1: { address: 10.0.2.1 } }
