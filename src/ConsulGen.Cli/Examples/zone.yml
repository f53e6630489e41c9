consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
