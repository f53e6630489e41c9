# All features on pools of servers and clients, with shifted ports, and a user, paths, unit and domain of their own.
# snapshot servers: pools/sea/servers/* !*/cloud-init.yml#^write_files !*/bin/consul-pool !*bind-address* !*-backup
# snapshot servers: !*.timer !*-watch.service !*/pool.json !*/fleet.service */servers/*/fleet.service#^ExecStart=
# snapshot servers: */servers/*-backup#^(binary|dir)=|rclone !*.nft */servers/*.nft#^table|elements|dport
# snapshot servers: !*/settings.json#"(templates|secret_files)"
# snapshot workers: pools/sea/workers/* !*/cloud-init.yml#^write_files !*/bin/consul-pool !*/pool.json !*/fleet.service
# snapshot workers: !*/settings.json#"(directories|secret_files)"
# snapshot red-hat: pools/sea/batch/* !*/cloud-init.yml#^write_files !*/bin/consul-pool !*.service !*-firewalld
# snapshot red-hat: !*/pool.json !*/settings.json#"(templates|secret_files)" !*.xml#</rule>|<accept/>
# snapshot red-hat: */batch/*/fleet.service#^(ExecStart|AssertFileNotEmpty)= */batch/*firewall.service#^Exec
# snapshot prometheus: prometheus/consul.scrape.yml
# snapshot prometheus: !*.yml#scrape_(interval|timeout):|metrics_path:|params:|authorization:|_label:."(job|consul_cluster)
# snapshot readme: README.md
# snapshot terraform: */servers/pool.json#"(name|peer|networks)" */batch/pool.json#_port|networks
# snapshot terraform: */workers/pool.json#"name"
# snapshot cluster: cluster/*/acl.json cluster/*/pool-* cluster/*nomad-server* */nomad-workloads.json#JWKSURL
# snapshot cluster: deploy/contract.json#"pools"
consul:
  version: 1.22.7
  binary: /opt/fleet tools/bin/consul-fleet
  config_dir: /etc/fleet.d
  user: sailor
  group: crew
  unit: fleet
  unit_dir: /usr/local/lib/systemd/system
  sha256:
    amd64: 1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a
    arm64: 2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b
deploy: { api: "https://api.example.org:9501" }
agent: { data_dir: /srv/fleet, domain: fleet.test, limits: { http_max_conns_per_client: 1300 } }
gossip: true
tls: { https: true }
acl: true
port_sets:
  moved: { server: 9300, serf_lan: 9301, http: 6500, https: 6501, dns: 6600 }
datacenters:
  sea:
    networks: [10.3.0.0/16, 10.4.0.0/17]
    port_offset: 1000
    agent: { retry_join: ["join.example.org:9301", 10.3.0.9] }
    servers:
      pool:
        size: 5
        secrets_command: [fetch-secrets, captains]
        node_prefix: captain-
        mirror: https://mirror.example.org/consul
      agent: { client_addr: 0.0.0.0 }
      firewall: { tool: nftables, allow: { https: [10.9.0.0/24, 192.0.2.7, "fd00:9::7"], dns: any } }
      backup: { every: 4h, keep: 11, dir: /srv/fleet-snapshots, after: [rclone, copy, "${file}", "far:fleet"] }
      apps: { nomad-server: { user: scheduler, url: "https://nomad.example.org:4646" } }
    clients:
      groups:
        workers:
          pool:
            secrets_file: /etc/fleet-secrets/workers.json
            values_command: [/usr/local/bin/facts, --json]
            values: [node_name, rack]
            node_prefix: i-
          agent: { client_addr: "127.0.0.1 ${address}", node_meta: { rack: "${values.rack}" }, ports: { server: 8300 } }
          firewall: ufw
          dns_forward: dnsmasq
          envoy: true
          files: { rack: { dest: /etc/rack, owner: reporter, group: readers, mode: "0440", text: "{{ node_name }}" } }
          apps: { vault: { user: keeper }, traefik: { user: edge } }
          services:
            shop-blue:
              name: shop
              port: 8081
              tags: [metrics]
              checks: [{ http: "http://${address}:8082/", interval: 7s }]
              connect: { sidecar_service: { name: shop-envoy } }
        batch:
          port_offset: null
          port_set: moved
          pool: { secrets_command: [fetch-secrets, batch] }
          consul: { config_format: json, install: external, version: 1.21.4 }
          os_family: redhat
          agent: { client_addr: 0.0.0.0, retry_join: ["provider=aws tag_key=role tag_value=captain"] }
          firewall: firewalld
          services: { crunch: { port: 8088 } }
          dns_forward: systemd-resolved
prometheus:
  address: 10.9.0.91
  scrape_agents: true
  alerts: true
  alertmanagers: []
  jobs: { storefront: { tags: [metrics] } }
