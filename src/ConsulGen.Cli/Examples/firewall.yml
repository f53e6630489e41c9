consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul, addresses: { dns: "127.0.0.1 ${address}" } }
firewall: { tool: nftables, allow: { dns: [10.0.9.0/24] } }
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
