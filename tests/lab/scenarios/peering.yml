name: prod
consul: { version: 1.21.4 }
federation: peering
agent:
  data_dir: /opt/consul
  disable_update_check: true
  disable_coordinates: false
  addresses: { http: 0.0.0.0 }
gossip: {}
tls: {}
acl: {}
firewall: nftables
backup: { every: 1h, dir: /var/backups/consul, token_file: /etc/consul.d/backup.token }
prometheus: { address: 10.255.255.254, scrape_agents: true, scrape_interval: 5s, alerts: true, alertmanagers: [] }
lint: { ignore: { api-unencrypted: a lab, single-server: a lab, known-bad-release: a lab, unmaintained-release: a lab } }
datacenters:
  dc1:
    config_entries:
      - { kind: exported-services, name: default, services: [{ name: "*", consumers: [{ peer: dc2 }] }] }
    servers:
      hosts:
        "a[1:2]": { address: "10.1.0.[1:2]" }
        a3: { address: 10.1.0.3 }
    clients:
      services: { web: { port: 80, checks: [{ http: "http://${address}/", interval: 5s }] } }
      hosts:
        aweb: { address: 10.1.1.1 }
  dc2:
    config_entries:
      - { kind: exported-services, name: default, services: [{ name: db, consumers: [{ peer: dc1 }] }] }
    prepared_queries:
      web: { service: web, failover: { targets: [{ peer: dc1 }] } }
    servers:
      services: { db: { port: 5432 } }
      hosts:
        b1: { address: 10.2.0.1 }
