consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent:
  data_dir: /srv/data/consul
  disable_update_check: true
gossip: {}
tls: { https: true }
acl: {}
firewall: nftables
backup: { every: 1h, keep: 4, token_file: /etc/consul.d/backup.token }
datacenters:
  dc1:
    servers:
      agent: { client_addr: 0.0.0.0 }
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3, os_family: redhat }
    clients:
      dns_forward: unbound
      apps: { traefik: { user: nobody } }
      hosts:
        web1: { address: 10.0.1.1 }
        web2: { address: 10.0.1.2 }
        web3: { address: 10.0.1.3, os_family: redhat }
    load_balancers:
      listeners: { servers: [https] }
      hosts:
        lb1: { address: 10.0.2.1, os_family: redhat }
