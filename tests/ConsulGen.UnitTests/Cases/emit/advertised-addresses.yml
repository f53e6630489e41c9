# All features on agents that bind or advertise other addresses than their own, or serve their API on a socket.
# ACLs allow by default, and TLS verifies only outgoing connections.
# snapshot agents: */hill-s?/*/consul.d/* */hill-c?/*.hcl */dale-s1/*.hcl */hill-s1/secrets.json */hill-c?/secrets.json
# snapshot units: */hill-s1/*/ten-chars0.service#Paths
# snapshot units: */hill-c1/*/ten-chars0.service#^Exec|Runtime|Timeout|Protect(System|Home)|NoNew
# snapshot units: */eleven-char.service#^Exec|Runtime|Paths|Environ */*-dns.service */eleven-char-rejoin
# snapshot units: */hill-c1/*envoy*.service */hill-c1/*.env
# snapshot install: */hill-s1/install.conf */hill-c?/install.conf
# snapshot install: !*/hill-c?/install.conf#^(security_setting|configured_token|source|secret|secret_file)=
# snapshot install: */hill-c2/install.conf#^(security_setting|source)=
# snapshot firewalls: */hill-s1/*.nft#elements|dport */hill-c2/*.nft#elements|dport */dale-s1/*.nft#elements|dport
# snapshot firewalls: */hill-lb?/*.nft#elements|dport */hill-c1/*-ufw
# snapshot load-balancers: */stream.d/* */haproxy.cfg */hill-lb1/*/keepalived.conf */hill-lb2/install.conf
# snapshot load-balancers: */hill-lb2/*/keepalived.conf#script." !*/stream.d/*#^.*#|^}|^$
# snapshot cluster: cluster/*/config/* cluster/*/acl.json !*/acl.json#hill-s[23]|dale-s2 cluster/*/browse.hcl
# snapshot cluster: cluster/*exit* cluster/*mainframe*
# snapshot prometheus: prometheus/consul.scrape.yml !*.yml#^.{8}labels:
# snapshot readme: README.md
# snapshot contract: deploy/contract.json#"(clusters|ui|prometheus_discovery|hosts)"
# snapshot dashboard: grafana/*#"options":."|"value":.2
consul: { version: 1.18.2, unit: ten-chars0, user: odd, group: odds }
agent:
  data_dir: /var/lib/odd
  primary_datacenter: Hill
  client_addr: 0.0.0.0
  limits: { http_max_conns_per_client: 1500 }
gossip: true
tls: { https: true, verify: outgoing }
acl:
  default_policy: allow
  enable_token_persistence: false
  policies: { browse: { node_prefix: { "": read } } }
  roles: { visitor: { policies: [browse] } }
  anonymous: { roles: [visitor] }
ui: { allow: [10.19.0.0/18] }
firewall: nftables
config_entries:
  - { kind: mesh, transparent_proxy: { mesh_destinations_only: true } }
  - { kind: terminating-gateway, name: exit, services: [{ name: mainframe }, { name: "*" }] }
lint:
  ignore:
    remote-script-checks: the unit of such an agent is what the case shows
    api-unencrypted: a test
    restriction-bypassed: a test
    api-without-acl: shows a policy that allows
    ui-without-acl: the same
    even-server-count: shows the alerts for two servers
    gossip-behind-proxy: for old agents
    wan-address-unreachable: shows each source of a WAN address
datacenters:
  hill:
    port_offset: 50
    servers:
      backup: { every: 45m }
      apps: { nomad-server: {} }
      agent: { addresses: { http: 0.0.0.0 } }
      hosts:
        hill-s1:
          address: 10.10.0.11
          zone: top
          rejoin: true
          agent:
            bind_addr: 0.0.0.0
            advertise_addr: 10.11.0.21
            advertise_addr_wan: 192.0.2.31
            client_addr: "127.0.0.1 10.12.0.41"
            addresses: { http: "127.0.0.1 10.12.0.41" }
            log_file: /var/log/odd/agent
            log_rotate_max_files: 6
        hill-s2: { address: 10.10.0.12, zone: slope, agent: { bind_addr: 10.11.0.22, ports: { serf_wan: 8362 } } }
        hill-s3: { address: 10.10.0.13, zone: foot, wan_address: 192.0.2.33 }
    clients:
      hosts:
        hill-c1:
          address: 10.10.1.51
          envoy: true
          dns_forward: systemd-resolved
          firewall: { tool: ufw, allow: { dns: [0.0.0.0/0, "::/0"] } }
          agent:
            addresses: { http: "unix:///run/odd/api.sock 127.0.0.4" }
            unix_sockets: { user: "3456" }
            pid_file: /run/odd pids/agent.pid
            enable_script_checks: true
          systemd: { Unit: { Before: shop.service }, Service: { TimeoutSec: 41s } }
          services: { exit-1: { name: exit, kind: terminating-gateway, port: 8447, tags: [far, metrics] } }
        # Its CAs are a directory, and only Consul can tell its addresses.
        hill-c2:
          address: 10.10.1.52
          rejoin: true
          tls: null
          ui: null
          agent:
            bind_addr: "{{ GetPrivateIP }}"
            client_addr: "{{ GetPrivateIP }}"
            ports: { http: -1, https: 8501 }
            tls:
              defaults: { ca_path: /etc/cas, cert_file: /etc/rpc.pem, key_file: /etc/rpc.key, verify_outgoing: true }
        hill-c3:
          address: 10.10.1.53
          ui: null
          firewall: firewalld
          consul: { unit: eleven-char, binary: /opt/odd tools/consul }
          environment: { TMPDIR: /srv/odd scratch }
          rejoin: true
          dns_forward: systemd-resolved
          agent: { addresses: { http: "unix:///run/odd/api.sock" }, unix_sockets: { mode: "0602" } }
          systemd: { Service: { RuntimeDirectoryMode: "755" } }
        stranger: { address: 10.10.1.54, managed: false }
    load_balancers:
      vip: 10.10.2.255
      listeners: { servers: [dns, https, http] }
      hosts:
        hill-lb1:
          address: 10.10.2.61
          nginx:
            proxy_connect_timeout: 5s
            upstream: { least_conn: true }
            https: { proxy_connect_timeout: 6s }
        hill-lb2:
          address: 10.10.2.62
          software: haproxy
          listeners: { servers: [server, https] }
  dale:
    servers: { hosts: { "dale-s[1:2]": { address: "10.13.0.[71:72]" } } }
prometheus:
  address: 10.9.0.91
  scrape_agents: true
  alerts: true
  alertmanagers: []
  dashboard: true
  jobs: { exits: { tags: [metrics] } }
