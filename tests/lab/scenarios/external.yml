consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://10.0.0.1:8501" }
gossip: true
tls: { https: true }
acl: true
lint: { ignore: { single-server: a test, default-token-exposed: Consul 1.7 needs that token for DNS } }
datacenters:
  dc1:
    servers:
      agent: { addresses: { https: 0.0.0.0 } }
      hosts: { server1: { address: 10.0.0.1 } }
    clients:
      firewall: nftables
      services: { web: { port: 80 } }
      hosts:
        web1: { address: 10.0.1.1 }
        web2: { address: 10.0.1.2, consul: { service_manager: supervisor } }
