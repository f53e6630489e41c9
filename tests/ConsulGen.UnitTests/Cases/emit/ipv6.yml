# All features with IPv6 and WAN addresses, shifted ports, and a user, paths, unit, domain and node names of its own.
# snapshot agents: */north-s1/*/six.d/* */north-c1/*/six.d/* */north-gw/*/six.d/* */south-s1/*.hcl
# snapshot agents: */north-c1/secrets.json */north-gw/secrets.json */facts-*
# snapshot install: */north-s1/install.conf */north-c1/install.conf
# snapshot install: */north-gw/install.conf#^(api|listens|proxy|firewall|program|dns_forward|file=.*firewall)
# snapshot install: */north-lb2/install.conf */south-s1/install.conf#^(identity|dns_forward)
# snapshot install: */north-lb1/install.conf#firewall
# snapshot host-services: */north-s1/*backup* */north-c1/*rejoin */*-dns.service */unbound/* */dnsmasq.d/*
# snapshot host-services: */north-s1/*bind-address@* */north-s1/*.socket
# snapshot apps: */north-s1/*-apps/* */north-c1/*-apps/* */north-gw/*-apps/* */north-c1/*envoy*.service
# snapshot apps: */north-gw/*envoy*.service#^ExecStart
# snapshot firewalls: */north-s1/*.nft#elements|dport.*(9300|9302) */north-c1/*.nft
# snapshot firewalls: */north-gw/*.xml#<short|port="(8443|20085)"|fd00:c:|2001: */north-lb1/*.xml */north-lb2/*-ufw
# snapshot firewalls: */north-s2/*-ufw */north-gw/*-firewalld#^name= */north-gw/*firewall.service#^Exec
# snapshot firewalls: */north-lb?/*firewall.service#^Exec
# snapshot load-balancers: */stream.d/*#^..(listen|server) */haproxy.cfg */north-lb1/*/keepalived.conf
# snapshot load-balancers: */north-lb1/*-vip*
# snapshot cluster: cluster/* !*/acl.json#north-s[23]|south-s[23] !*north-s2_* !*north-s3_*
# snapshot prometheus: prometheus/consul.scrape.yml !*.yml#^.{8}labels:
# snapshot prometheus: */consul.scrape.yml#node:."n-north-s1|zone:."rack-d */consul.rules.yml#^#|absent\(
# snapshot prometheus: prometheus/*.shared.yml#^#
# snapshot readme: README.md#^<!--|^##.(Members|Connect|Envoy)|^\|.`(unbound|dnsmasq|six)
# snapshot readme: !README.md#^flowchart prometheus/README.md README.md#^rsync
# snapshot dashboard: grafana/*#"expr":."count.by..datacenter,.node
header: Owned by the platform team.
consul:
  version: 1.22.7
  binary: /opt/six/bin/consul-six
  config_dir: /etc/six.d
  user: sixer
  group: sixers
  unit: six-registry-agent
  unit_dir: /usr/local/lib/systemd/system
agent:
  node_name: "n-${node_name}"
  data_dir: /srv/six
  client_addr: "::"
  domain: six.test.
  alt_domain: other.example
  primary_datacenter: south
  max_query_time: 14m
  limits: { http_max_conns_per_client: 1100 }
gossip: true
tls: { https: true, ca: /etc/pki/six/root.pem, cert: "/etc/pki/six/${node_name}.pem", key: /etc/keys/six.key }
acl:
  default_policy: deny
  policies: { ledger: { description: Reads the books, key_prefix: { books/: { policy: read } } } }
  roles: { clerk: { description: Keeps the books, policies: [ledger] } }
  api_tokens: { auditor: { roles: [clerk] } }
secrets: { vip_password: { file: /etc/keepalived/six.password } }
kv: { books/year: 1999 }
prepared_queries: { nearest-shop: { service: shop, failover: { datacenters: [north] } } }
config_entries:
  - { kind: service-intentions, name: stock, sources: [{ name: shop, action: allow }] }
firewall: { tool: nftables, allow: { https: ["fd00:a::/48", 192.0.2.0/28], dns: "fd00:b::7" } }
datacenters:
  north:
    port_offset: 1000
    servers:
      backup: { every: 2h, keep: 9, dir: /srv/six-snapshots, after: [rclone, copy, "${file}", "far:${node_name}"] }
      apps: { nomad-server: { user: scheduler } }
      hosts:
        north-s1: { address: "fd00:1::11", wan_address: "2001:db8:1::21", zone: rack-a }
        north-s2: { address: "fd00:1::12", wan_address: "2001:db8:1::22", zone: rack-b, firewall: { tool: ufw } }
        north-s3: { address: "FD00:1:0::13", wan_address: "2001:db8:1::23", zone: rack-c, backup: { every: 7h } }
    clients:
      envoy: true
      hosts:
        north-c1:
          address: "fd00:1::31"
          port_offset: 2000
          rejoin: true
          dns_forward: systemd-resolved
          agent: { client_addr: "::1 ${address}", ports: { http: -1 } }
          files:
            facts:
              dest: "/etc/facts-${node_name}"
              owner: reporter
              group: readers
              mode: "0440"
              text: "{{ node_name }} {{ address }} {{ role }} {{ datacenter }} {{ zone }} {{ consul_version }}"
          zone: rack-d
          apps:
            nomad-client: { user: runner }
            safe: { preset: vault, user: keeper, service: strongbox, path: safes/ }
            patroni: { user: dba, scope: books, namespace: databases }
            traefik: { user: edge, mesh: true }
            consul-template: { user: renderer, policies: [ledger] }
            till: { user: cashier, roles: [clerk], uses: { keys: [books/] } }
          services:
            shop-blue:
              name: shop
              port: 8081
              tags: [metrics]
              checks: [{ tcp: "[${address}]:8082", interval: 7s }]
              connect:
                sidecar_service:
                  name: shop-envoy
                  proxy: { upstreams: [{ destination_name: stock, local_bind_port: 543 }] }
        north-gw:
          address: "fd00:1::32"
          wan_address: "2001:db8:1::42"
          dns_forward: unbound
          apps: { spring: { user: java, application: checkout } }
          agent: { addresses: { http: "::1" } }
          firewall: { tool: firewalld, allow: { proxies: ["fd00:c::/64"] } }
          services:
            stock-green: { name: stock, port: 8085, connect: { sidecar_service: { port: 20085 } } }
            border-1: { name: border, kind: mesh-gateway, port: 8443 }
            exit-1: { name: exit, kind: terminating-gateway, port: 8444 }
    external_services:
      north-nas:
        address: "fd00:1::51"
        registered_by: north-c1
        services: { nfs: { port: 2049, checks: [{ tcp: "[${address}]:2050", interval: 13s }] } }
    load_balancers:
      vip: "fd00:1::1:63"
      port_offset: 3000
      listeners: { servers: [https, dns] }
      hosts:
        north-lb1: { address: "fd00:1::61", firewall: { tool: firewalld } }
        north-lb2:
          address: "fd00:1::62"
          software: haproxy
          firewall: { tool: ufw }
          listeners: { servers: [https] }
  south:
    servers:
      hosts:
        south-s1: { address: "fd00:2::71", wan_address: "2001:db8:2::81", dns_forward: dnsmasq }
        "south-s[2:3]": { address: "fd00:2::[72:73]" }
prometheus:
  address: "fd00:9::91"
  scrape_agents: true
  scrape_interval: 31s
  blackbox: "[fd00:9::92]:9116"
  alerts: true
  alertmanagers: []
  dashboard: true
  jobs: { storefront: { tags: [metrics], metrics_path: "/stats?unit=ms" } }
