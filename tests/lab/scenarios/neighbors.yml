consulgen: 1
name: prod
consul: { version: 1.21.4, user: root }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: {}
dns_forward: unbound
acl: false
datacenters:
  dc1:
    servers:
      backup: { every: 1h }
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      services: { web: { port: 80 } }
      hosts:
        web1: { address: 10.0.1.1, firewall: firewalld }
        web2: { address: 10.0.1.2, firewall: ufw, consul: { service_manager: supervisor } }
