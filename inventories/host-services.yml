# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Three servers, a client and two load balancers, with a firewall, backups, DNS forwarding and a virtual IP.
consulgen: 1
name: host-services

consul: { version: 2.1.1 }

agent:
  data_dir: /opt/consul
  client_addr: 0.0.0.0

firewall: nftables

backup: { every: 1h, keep: 48, dir: /var/backups/consul }

dns_forward: systemd-resolved # getent hosts web.service.consul

secrets:
  vip_password: { file: /etc/keepalived/consul.password } # the same on both load balancers

config_entries:                       # for the whole cluster
  - { kind: service-defaults, name: web, protocol: http }

datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.20.0.1, zone: a }
        server2: { address: 10.20.0.2, zone: b }
        server3: { address: 10.20.0.3, zone: c }
    clients:
      # Networks that can reach the API from outside the host.
      firewall: { allow: { http: [10.20.8.0/24] } }
      agent:
        limits: { http_max_conns_per_client: 1000 }
      hosts:
        web1: { address: 10.20.1.1, services: { web: { port: 80, checks: [{ tcp: "${address}:${port}", interval: 10s }] } } }
    load_balancers:
      vip: 10.20.2.100
      listeners: { clients: [http, dns] }
      # Networks that can use the load balancer. By default, everyone can.
      firewall: { allow: { http: [10.20.0.0/16], dns: [10.20.0.0/16] } }
      hosts:
        lb1: { address: 10.20.2.1 }
        lb2: { address: 10.20.2.2 }
    external_services:
      # It has no agent. web1 registers and checks its services.
      nas1:
        address: 10.20.3.1
        registered_by: web1
        services:
          nfs: { port: 2049, checks: [{ tcp: "${address}:${port}", interval: 10s }] }

prometheus:
  address: 10.20.9.1
  scrape_agents: true
  blackbox: 127.0.0.1:9115            # runs the health checks of services from the Prometheus host
  alerts: true
  alertmanagers: [127.0.0.1:9093]
  dashboard: true
