consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
acl: false
datacenters:
  dc1:
    servers:
      uses: { services: [search] }
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3 }
    clients:
      services:
        search: { port: 9200, checks: [{ tcp: "127.0.0.1:9200", interval: 30s }] }
      hosts:
        search1: { address: 10.0.1.1 }
        search2: { address: 10.0.1.2 }
