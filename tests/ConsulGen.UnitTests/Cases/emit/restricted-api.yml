# All features with an API that is a socket or wants certificates, certificates and tokens from elsewhere, and paths
# that need quotes.
# snapshot agents: */core-s1/*settings/* */core-c?/*settings/* */edge-s1/*.hcl */core-?1/secrets.json
# snapshot agents: */edge-s1/secrets.json
# snapshot units: */core-s1/*/strict.service */core-c1/*/strict.service
# snapshot host-services: */core-s1/*backup* */core-c?/*-rejoin */*-dns.service */core-c2/*/unbound/*
# snapshot firewall: */core-c2/*.nft#elements|dport
# snapshot apps: */core-c2/*envoy*.service#^ExecStart */core-c2/*-apps/*
# snapshot install: */core-s1/install.conf */core-c?/install.conf
# snapshot install: */edge-s1/install.conf#^(secret|source|agent_token|configured_token)
# snapshot install: !*/core-c?/install.conf#^(security_setting|configured_token|file)=
# snapshot pool: */guests/* !*/cloud-init.yml !*/pool.json !*tools/consul-pool !*-rejoin.service !*/strict.service
# snapshot pool: !*/settings.json#"(templates|secret_files)" !*/consul.hcl
# snapshot pool: */guests/*/consul.hcl#^(acl|ports|encrypt|log_|pid_|data_)
# snapshot prometheus: prometheus/consul.scrape.yml !*.yml#^.{8}labels:
# snapshot prometheus: !*.yml#scrape_(interval|timeout):|metrics_path:|params:|_label:."(job|consul_cluster)
# snapshot prometheus: !*.yml#__meta_consul_(dc|node|service)|10.[78].0.[13][23]
# snapshot readme: README.md#^##.(What|Deploy$|Pools|Connect|Verify) prometheus/README.md
federation: none
consul:
  version: 1.16.7
  binary: /opt/strict tools/consul
  config_dir: /etc/strict settings/
  user: warden
  group: wardens
  unit: strict
secrets:
  rumor: { file: /etc/vaulted/rumor.key }
  boss: { env: BOSS_TOKEN }
  worker: { command: [fetch-secret, worker] }
  guest: { file: /etc/vaulted/guest.token }
agent:
  data_dir: "/srv/strict data/"
  domain: Strict.Test
  log_file: /var/log/strict/agent.log
  log_rotate_max_files: 8
  pid_file: /run/strict/agent.pid
gossip: { key: { secret: rumor }, verify: outgoing }
lint: { ignore: { scrape-without-token: both clusters accept the same token } }
datacenters:
  core:
    port_offset: 640
    tls:
      https: true
      certificates: external
      ca: /etc/issued/root.pem
      cert: /etc/issued/own.pem
      key: /etc/issued/own.key
    acl: { tokens: { initial_management: { secret: boss } } }
    agent: { client_addr: 0.0.0.0, tls: { https: { verify_incoming: true } } }
    servers:
      agent: { ports: { http: -1 } }
      backup: { every: 25h, dir: "/srv/strict snapshots", textfile_dir: /srv/gauges }
      rejoin: true
      hosts: { "core-s[1:3]": { address: "10.7.0.[11:13]" } }
    clients:
      rejoin: true
      hosts:
        core-c1:
          address: 10.7.1.21
          agent: { addresses: { http: "unix:///run/strict/api.sock" }, unix_sockets: { mode: "0660", group: "2345" } }
          dns_forward: systemd-resolved
        core-c2:
          address: 10.7.1.22
          agent:
            client_addr: "::1 ${address}"
            bind_addr: 0.0.0.0
            advertise_addr: 10.7.3.22
            ports: { http: -1 }
            tls: { https: { verify_incoming: false } }
          envoy: true
          firewall: nftables
          dns_forward: unbound
          apps: { vault: {}, traefik: {}, consul-template: {}, nomad-client: {} }
          services: { till-1: { name: till, port: 8089, connect: { sidecar_service: {} } } }
  edge:
    networks: [10.8.0.0/16]
    acl: { issue_tokens: false, tokens: { agent: { secret: worker }, default: { secret: guest } } }
    agent: { client_addr: 0.0.0.0 }
    port_offset: 1200
    servers:
      hosts: { "edge-s[1:3]": { address: "10.8.0.[31:33]" } }
    clients:
      groups:
        guests:
          pool: { secrets_command: [fetch-secrets, guests] }
          dns_forward: unbound
          services: { lobby: { port: 8090, tags: [metrics] } }
prometheus:
  address: 10.9.0.91
  scrape_agents: true
  token_file: /etc/watcher/strict.token
  ca_file: /etc/watcher/root.pem
  cert_file: /etc/watcher/own.pem
  key_file: /etc/watcher/own.key
  alerts: true
  alertmanagers: []
  jobs: { lobbies: { tags: [metrics] } }
