consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
lint: { ignore: { single-server: "a test cluster" } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
