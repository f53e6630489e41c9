# Prometheus runs on server1. Nothing names a token's file. The unit can write to its TMPDIR.
# snapshot: prometheus/consul.scrape.yml */server1/*-backup */consul.service#Paths|Environment|Tmp */patroni/consul.yml
# snapshot: */app-*.hcl
consul: { version: 1.21.4 }
acl: true
backup: true
systemd: { Service: { Environment: ['GOGC=50 "TMPDIR=/srv/consul-tmp"'] } }
apps: { patroni: { scope: pg, register_service: false } }
prometheus: { address: 10.0.0.1, scrape_agents: true, jobs: { exporters: { tags: [exporter] } } }
lint: { ignore: { lookup-finds-nothing: no instance is needed here, single-server: short } }
datacenters:
  dc1:
    servers:
      hosts: { server1: { address: 10.0.0.1 } }
