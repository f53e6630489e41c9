# For LiveFailureTests.
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
acl: false
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts: { lb1: { address: 10.0.2.1 } }
