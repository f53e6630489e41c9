# No value is a default, and no two are equal, so a file that prints the wrong one differs from its snapshot.
# The integration tests give these files to Consul, systemd, supervisor, nginx, haproxy and promtool.
# snapshot agents: */east-s1/*/discovery.d/* */east-s2/*/consul.hcl */east-c?/*/discovery.d/* */west-s1/*/consul.hcl
# snapshot agents: */east-?1/secrets.json */east-c2/secrets.json
# snapshot setup: */east-?1/setup.sh
# snapshot units: */east-?1/*/registry.service */programs.d/*
# snapshot host-services: */east-s1/*backup* */east-s1/*bind-address* */east-c1/*rejoin* */east-c1/*-dns.service
# snapshot firewall: */east-s1/*firewall* */east-s1/*nftables* !*/registry.nft
# snapshot firewall: */east-s1/*/registry.nft#^delete|elements|dport
# snapshot install: */east-s1/install.conf */east-c?/install.conf */east-lb?/install.conf
# snapshot load-balancers: */east-lb1/rootfs/* */haproxy.cfg
# snapshot prometheus: prometheus/consul.scrape.yml prometheus/prometheus.shared.yml prometheus/prometheus.yml
# snapshot prometheus: !*/prometheus.yml#^scrape_configs: */prometheus.yml#credentials_file
# snapshot alerts: prometheus/rules/consul.rules.yml prometheus/rules/*.test.yml#name:."Consul(Probe|Blackbox|Backup)
# snapshot alerts: prometheus/rules/README.md#^##.Consul(Probe|Blackbox|Backup)|^Consul.has
# snapshot readme: README.md
name: no-defaults
consul:
  version: 1.22.7
  binary: /opt/hashi/bin/consul-ce
  config_dir: /etc/discovery.d
  user: discovery
  group: operators
  unit: registry
  unit_dir: /usr/local/lib/systemd/system
agent:
  node_name: "node-${node_name}"
  data_dir: /srv/raft
  client_addr: 0.0.0.0
  domain: mesh.test
  primary_datacenter: west
  max_query_time: 21m
  limits: { http_max_conns_per_client: 900 }
  ports: { server: 7300, serf_lan: 7301, serf_wan: 7302, http: 7500, https: 7501, dns: 7600, grpc: 7502, grpc_tls: 7503 }
gossip: true
tls: { https: true }
acl: true
environment: { GOMAXPROCS: 6 }
port_sets:
  moved: { http: 6500, serf_lan: 6301 }
datacenters:
  east:
    servers:
      backup: { every: 3h, keep: 17, dir: /srv/snapshots, textfile_dir: /srv/textfiles, token_file: /etc/snapshot.token }
      firewall: nftables
      hosts:
        east-s1:
          address: 10.1.0.11
          wan_address: 192.0.2.11
          zone: rack-a
          node_id: 09d82408-bc4f-49e0-5555-61ef1d4842f7
        east-s2: { address: 10.1.0.12, wan_address: 192.0.2.12, zone: rack-b, agent: { ports: { serf_lan: 7311 } } }
        east-s3: { address: 10.1.0.13, wan_address: 192.0.2.13, zone: rack-c }
    clients:
      hosts:
        # The port set wins over `agent.ports`.
        east-c1:
          address: 10.1.1.21
          port_set: moved
          rejoin: true
          dns_forward: systemd-resolved
          services:
            shop-blue: { name: shop, port: 8081, tags: [metrics.v2], checks: [{ tcp: "${address}:8082", interval: 7s }] }
        east-c2:
          address: 10.1.1.22
          port_offset: 3000
          agent: { ports: { expose_max_port: 21600 } }
          consul: { service_manager: supervisor, config_format: json }
          supervisor: { conf_dir: /etc/programs.d, priority: 42 }
    load_balancers:
      listeners: { servers: [https], clients: [https] }
      hosts:
        east-lb1:
          address: 10.1.2.31
          vip: 10.1.2.77
          port_offset: 2000
          listeners: { servers: [https, grpc_tls, dns], clients: null }
          nginx: { proxy_buffer_size: 24k, dns: { proxy_timeout: 4s } }
        east-lb2: { address: 10.1.2.32, vip: 10.1.2.77, software: haproxy, port_offset: 2000, listeners: { clients: null } }
  west:
    servers:
      backup: { every: 5h }
      services: { archive: { port: 8083, checks: [{ tcp: "${address}:8084", interval: 9s }] } }
      hosts: { "west-s[1:3]": { address: "10.2.0.[41:43]", wan_address: "198.51.100.[41:43]", zone: "hall-[1:3]" } }
prometheus:
  address: 10.9.0.51
  scrape_agents: true
  scrape_interval: 45s
  token_file: /etc/watcher/scrape.token
  ca_file: /etc/watcher/authority.pem
  blackbox: 10.9.0.52:9116
  alerts: true
  alertmanagers: ["10.9.0.53:9094"]
  remote_write: [{ url: "https://metrics.example.org/write" }]
  global:
    evaluation_interval: 50s
    scrape_timeout: 12s
    external_labels: { site: lab }
    query_log_file: /var/log/queries.log
  jobs:
    storefront: { services: [shop], tags: [metrics.v2], consul_labels: [node, service], scheme: https, metrics_path: /stats, scrape_interval: 8s, meta_labels: [team, app] }
lint: { ignore: { api-unencrypted: each port has a value here } }
