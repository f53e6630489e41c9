consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
risks:
  - { accept: failure-tolerance-lowered, hosts: [server4, server5], reason: a test cluster, until: 2027-01-31 }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
