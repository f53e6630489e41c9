consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul, encrypt: { secret: gossip_key } }
secrets: { gossip_key: { env: CONSUL_GOSSIP_KEY } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
