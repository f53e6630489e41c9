# For LiveFailureTests.
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
acl: false
datacenters:
  dc1:
    servers:
      agent: { limits: { http_max_conns_per_client: 20 } }
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
    load_balancers:
      software: haproxy
      listeners: { servers: [http] }
      hosts: { lb1: { address: 10.0.2.1 } }
