# snapshot: */install.conf
consul: { version: 1.21.4, service_manager: supervisor, binary: /opt/bin/consul }
os_family: redhat
agent: { client_addr: 0.0.0.0 }
backup: {}
datacenters:
  dc1:
    servers:
      dns_forward: unbound
      hosts: { s1: { address: 10.0.0.1 } }
    load_balancers:
      listeners: { servers: [http, dns] }
      hosts: { lb1: { address: 10.0.0.5 } }
lint: { ignore: { api-without-acl: another topic, single-server: the same, connection-limit-behind-proxy: the same } }
