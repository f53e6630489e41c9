# All features with DNS names for addresses, peering, JSON, Red Hat's paths, a port set, and HTTPS without a CA file.
# snapshot agents: */left-s1/*/consul.json */left-c1/*/consul.json */left-c1/secrets.json */right-s?/*/consul.json
# snapshot agents: */left-s1/*/unbound/* */left-c1/*dnsmasq* */left-c1/*-rejoin */left-c2/*/consul.json
# snapshot agents: */left-s1/*-backup#-http-addr */left-c1/*/finder.agent.service#^(ExecStart|AssertFileNotEmpty)=
# snapshot install: */left-s1/install.conf
# snapshot install: */left-c1/install.conf#^(identity|address|api|ca|listens|proxy|program|dns_forward)
# snapshot install: */left-lb1/install.conf */left-c2/install.conf#^(api|ca_file)=
# snapshot install: !*/left-s1/install.conf#^(security_setting|configured_token|source)=
# snapshot apps: */left-s1/*-apps/* */left-c?/*-apps/* */left-c1/*envoy-entry*.service
# snapshot load-balancers: */left-lb1/*/nginx/* */haproxy.cfg
# snapshot cluster: cluster/*/peerings.json cluster/left/* !*/acl.json#left-s[23]|left-c2 !*left-s2_* !*left-s3_*
# snapshot prometheus: prometheus/consul.scrape.yml !*.yml#^.{8}labels: */consul.rules.yml#absent\(|probe-
# snapshot prometheus: */consul.rules.test.yml#series:.*(probe-|example.org)
# snapshot prometheus: !*scrape.yml#scrape_(interval|timeout):|params:|_label:."(job|consul_cluster)|__meta_consul_|s[23].left
# snapshot prometheus: */consul.rules.yml#consul_peering
# snapshot readme: README.md#^##.(Members|Connect) prometheus/README.md !README.md#^flowchart README.md#peering\[
os_family: redhat
federation: peering
consul:
  version: 1.20.6
  binary: /usr/libexec/named/consul
  config_dir: /etc/named-agent
  config_format: json
  user: finder
  group: finders
  unit: finder.agent
  unit_dir: /usr/lib/systemd/system
agent:
  node_name: "${datacenter}-${node_name}"
  data_dir: /var/lib/finder
  client_addr: 0.0.0.0
  domain: found.test
  recursors: [192.0.2.53]
  limits: { http_max_conns_per_client: 1200 }
  tls: { https: { cert_file: /etc/pki/public.pem, key_file: /etc/pki/public-key.pem } }
gossip: true
acl: true
port_sets:
  secure: { server: 6300, serf_lan: 6301, serf_wan: 6302, http: -1, https: 443, grpc: 6502, grpc_tls: 6503, dns: 6600 }
datacenters:
  left:
    networks: [10.1.0.0/16]
    port_set: secure
    servers:
      backup: { every: 90m, run_on: all }
      apps: { nomad-server: { namespaces: [red, green] } }
      hosts:
        left-s1: { address: s1.left.example.org, wan_address: s1.wan.example.org, dns_forward: unbound }
        "left-s[2:3]": { address: "s[2:3].left.example.org" }
    clients:
      apps:
        nomad-client: {}
        vault: { storage: raft }
        patroni: { scope: Orders_1.b, register_service: false }
        traefik: {}
        consul-template: {}
        till: { user: cashier }
      hosts:
        left-c1:
          address: c1.left.example.org
          rejoin: true
          envoy: true
          dns_forward: dnsmasq
          agent: { limits: { http_max_conns_per_client: 70000 } }
          services:
            cart-1:
              name: cart
              port: 8086
              tags: [metrics]
              checks: [{ http: "http://${address}:8087/ready", interval: 11s }]
              connect: { sidecar_service: {} }
            entry-1: { name: entry, kind: ingress-gateway }
        # The same apps, with a CA file for the other ports and with plain HTTP.
        left-c2:
          address: 10.1.1.22
          port_set: null
          apps: { spring: { user: java, application: Pay_ments.v2 } }
          agent:
            client_addr: "${address}"
            ports: { http: 5500, grpc: 5502 }
            tls: { defaults: { ca_file: /etc/pki/inner.pem } }
    external_services:
      left-nas:
        address: nas.left.example.org
        registered_by: left-c1
        services: { nfs: { port: 2049, checks: [{ tcp: "${address}:2050", interval: 13s }] } }
    load_balancers:
      listeners: { servers: [https, grpc_tls] }
      hosts:
        left-lb1: { address: lb1.left.example.org }
        left-lb2: { address: lb2.left.example.org, software: haproxy }
  right:
    networks: [10.2.0.0/16]
    port_offset: 700
    agent: { client_addr: 127.0.0.1, addresses: { https: 0.0.0.0 }, ports: { http: -1, https: 8501 } }
    servers:
      hosts:
        right-s1: { address: s1.right.example.org }
        right-s2: { address: 10.2.0.42, wan_address: 203.0.113.42 }
        right-s3: { address: 10.2.0.43, agent: { client_addr: "::" } }
prometheus:
  address: 10.9.0.91
  scrape_agents: true
  blackbox: probes.example.org:9117
  alerts: true
  alertmanagers: []
  jobs: { carts: { tags: [metrics] } }
lint: { ignore: { api-unencrypted: left-c2 shows plain HTTP } }
