consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, disable_update_check: true }
gossip: {}
acl: false
firewall: nftables
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2, firewall: ufw }
        server3: { address: 10.0.0.3, firewall: firewalld }
