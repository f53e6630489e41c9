consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      services:
        web:
          port: 80
          checks: [{ http: "http://${address}/health", interval: 10s }]
      hosts:
        "web[1:2]": { address: "10.0.1.[1:2]" }
