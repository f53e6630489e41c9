# The examples of the guides to services, systemd, firewalls and load balancers, in one cluster.
consul: { version: 1.21.4 }
gossip: true
tls: { https: true }
acl: true
firewall: nftables
datacenters:
  dc1:
    servers:
      agent: { client_addr: 0.0.0.0 }
      hosts: { server1: { address: 10.0.0.1 } }
    load_balancers:
      vip: 10.0.0.100
      listeners: { servers: [https] }
      hosts: { lb1: { address: 10.0.0.11 } }
    clients:
      hosts:
        web1:
          address: 10.0.1.1
          systemd: { Service: { LimitNOFILE: 131072 } }
          services: { web: { port: 80 } }
        old1: { address: 10.0.1.2, consul: { service_manager: supervisor } }
