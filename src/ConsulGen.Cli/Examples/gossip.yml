consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
gossip: true  # `consulgen secrets` creates the key
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
