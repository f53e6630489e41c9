consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
firewall: nftables
acl: false
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
