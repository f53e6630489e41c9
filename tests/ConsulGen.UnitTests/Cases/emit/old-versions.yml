# All features with old releases, supervisor, containers, sockets and auto_encrypt, and federation through gateways.
# snapshot agents: */up-s1/*conf/* */up-c1/*conf/* */up-box/*.hcl */down-s1/*.hcl
# snapshot agents: */down-gw/*.hcl#^(advertise|auto_encrypt|connect|ports|primary|retry) */up-*1/secrets.json
# snapshot agents: */up-box/secrets.json
# snapshot host-services: */up-s1/*/programs/* */up-s1/*/cron.d/* */up-c1/*rejoin* */up-c1/*/unbound/*
# snapshot host-services: */up-s1/*/dnsmasq.d/* */up-s1/*tools/*-backup#^(binary|token_file)=|-http-addr
# snapshot units: */up-c1/*/old.consul.service
# snapshot firewall: */up-c1/*-ufw */up-?1/*firewall.service
# snapshot install: */up-s1/install.conf */up-c1/install.conf */up-box/install.conf
# snapshot install: */down-gw/install.conf#^(user|group|api|directory)=|User
# snapshot install: !*/up-c1/install.conf#^(file|directory|source|secret_file)=
# snapshot apps: */up-?1/*-apps/*
# snapshot load-balancers: */up-lb1/*/haproxy.cfg */up-lb1/*/keepalived.conf */up-lb1/*/consul-keepalived.service
# snapshot load-balancers: */up-lb1/*firewall.service#^Exec */up-lb1/*-ufw#^allow
# snapshot cluster: cluster/* !*/acl.json#(up|down)-s[23]
# snapshot prometheus: prometheus/consul.scrape.yml !*.yml#^.{8}labels: */consul.rules.yml#expr:.*(expiry|tolerance)
# snapshot dashboard: grafana/*#increase\(consul_raft_leader|consul_(api_)?http|"uid":."consul-
# snapshot readme: README.md#^##.(Members|What) !README.md#^flowchart README.md#^..wan\.|balancers.up.-->
# snapshot readme: README.md#^-.*\son\s
federation: mesh_gateways
consul:
  version: 1.10.11
  binary: /opt/elder tools/consul-old
  config_dir: /opt/elder/old conf
  user: elder
  group: elders
  unit: old.consul
agent:
  node_name: "${node_name}-old"
  data_dir: /opt/elder/data
  domain: old.test
  primary_datacenter: down
  client_addr: "127.0.0.2 ${address}"
  addresses: { http: "127.0.0.2 unix:///run/elder/api.sock", dns: "${address}", https: "${address}", grpc: 127.0.0.3 }
  ports: { grpc: 8502 }
  limits: { http_max_conns_per_client: 1400 }
environment: { GOGC: 80, NOTE: "50% off" }
gossip: { verify: full }
tls: { https: true, clients: auto_encrypt }
acl: { default_policy: deny, down_policy: async-cache, token_ttl: 41s, policy_ttl: 42s, role_ttl: 43s }
firewall: { tool: ufw, allow: { dns: 10.8.0.0/20 } }
lint:
  ignore: { default-token-exposed: a test, known-bad-release: old releases are the topic, versions-too-far-apart: the same }
datacenters:
  up:
    port_offset: 400
    servers:
      consul: { service_manager: supervisor }
      supervisor: { conf_dir: /opt/programs }
      backup: { every: 20m, keep: 5 }
      hosts:
        up-s1: { address: 10.5.0.11, wan_address: 192.0.2.21, dns_forward: dnsmasq, apps: { consul-template: {} } }
        "up-s[2:3]": { address: "10.5.0.[12:13]" }
    clients:
      agent: { ports: { server: 8300 } }
      hosts:
        up-c1:
          address: 10.5.1.31
          rejoin: true
          dns_forward: unbound
          agent: { retry_join: [10.5.0.11:8701, join.example.org, "[fd00:5::13]:8701"] }
          consul: { version: 1.9.17, sandbox: false }
          apps: { nomad-client: {}, vault: {}, patroni: { scope: archive }, traefik: {}, till: { user: cashier } }
          services:
            shop-blue: { name: shop, port: 8081, tags: [metrics], connect: { sidecar_service: { name: shop-envoy } } }
        up-box:
          address: 10.5.1.32
          firewall: null
          environment: null
          consul:
            install: external
            service_manager:
              start: [podman, start, elder]
              stop: [podman, stop, elder]
              pid: [podman, inspect, --format, "{{.State.Pid}}", elder]
              log: [podman, logs, elder]
          services: { gate-up: { name: gate, kind: mesh-gateway, port: 8445, meta: { consul-wan-federation: "1" } } }
    load_balancers:
      vip: 10.5.2.0
      software: haproxy
      listeners: { clients: [https] }
      port_offset: null
      hosts: { "up-lb[1:2]": { address: "10.5.2.[41:42]" } }
  down:
    consul: { version: 1.11.11, user: root, group: wheel }
    servers: { hosts: { "down-s[1:3]": { address: "10.6.0.[51:53]" } } }
    clients:
      hosts:
        down-gw:
          address: 10.6.1.61
          wan_address: "2001:db8:6::61"
          services: { gate-down: { name: gate, kind: mesh-gateway, port: 8446, meta: { consul-wan-federation: "1" } } }
prometheus:
  address: 10.9.0.91
  scrape_agents: true
  alerts: true
  alertmanagers: []
  dashboard: true
  jobs: { storefront: { tags: [metrics] } }
