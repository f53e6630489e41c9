consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true, limits: { http_max_conns_per_client: 1000 } }
gossip: true
tls: true
acl: true
firewall: nftables
ui: true
lint: { ignore: { single-server: a test cluster, api-unencrypted: a test cluster } }
datacenters:
  dc1:
    servers: { hosts: { server1: { address: 10.0.0.1 } } }
    load_balancers:
      site: { server_name: consul.example.org, allow: [10.255.255.254] }
      hosts:
        lb1: { address: 10.0.0.11 }
        lb2: { address: 10.0.0.12, firewall: ufw }
        lb3: { address: 10.0.0.13, firewall: firewalld }
