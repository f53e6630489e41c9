# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Three datacenters that are connected over the WAN. They share a gossip key, a CA and ACLs. The clients of dc2 use
# supervisor, and dc3 is reachable at public addresses. It passes `consulgen lint --profile production`.
consulgen: 1
name: multi-dc

consul: { version: 2.1.1 }

agent:                                # for every agent, with Consul's own keys
  data_dir: /opt/consul
  client_addr: 0.0.0.0                # for HTTPS and DNS. HTTP listens only on 127.0.0.1.
  primary_datacenter: dc1             # manages the ACLs of all datacenters
  translate_wan_addrs: true           # other datacenters get the public addresses of dc3

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: { https: true }
acl: true

config_entries:                       # Consul copies them from dc1 to the others
  - { kind: service-defaults, name: web, protocol: http }

datacenters:
  dc1:
    servers:
      hosts:
        dc1-server1: { address: 10.1.1.10, zone: a }
        dc1-server2: { address: 10.1.2.10, zone: b }
        dc1-server3: { address: 10.1.3.10, zone: c }
    clients:
      groups:
        web:
          services:
            web:
              port: 8080
              checks: [{ http: "http://${address}:${port}/health", interval: 10s }]
          hosts:
            "web[1:2]": { address: "10.1.1.[21:22]", zone: a }
        batch:                        # one machine with two agents
          zone: b
          hosts:
            batch1: { address: 10.1.2.31 }
            batch1-second:
              address: 10.1.2.31
              port_offset: 10000
              consul: { config_dir: /etc/consul-second.d, unit: consul-second }
              agent: { data_dir: /opt/consul-second }

  dc2:
    servers:
      hosts:
        dc2-server1: { address: 10.2.1.10, zone: d }
        dc2-server2: { address: 10.2.2.10, zone: e }
        dc2-server3: { address: 10.2.3.10, zone: f }
    clients:
      consul: { service_manager: supervisor }
      supervisor: { stopwaitsecs: 60 }
      hosts:
        db1:
          address: 10.2.1.21
          services: { postgres: { port: 5432, checks: [{ tcp: "${address}:${port}", interval: 10s }] } }
    external_services:                # a machine without an agent. db1 registers and checks its services.
      nas1:
        address: 10.2.9.1
        registered_by: db1
        services: { nfs: { port: 2049, checks: [{ tcp: "${address}:${port}", interval: 10s }] } }

  dc3:
    servers:
      hosts:
        dc3-server1: { address: 10.3.1.10, wan_address: 203.0.113.10, zone: g }
        dc3-server2: { address: 10.3.2.10, wan_address: 203.0.113.11, zone: h }
        dc3-server3: { address: 10.3.3.10, wan_address: 203.0.113.12, zone: i }
