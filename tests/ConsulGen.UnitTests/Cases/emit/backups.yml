# Snapshots by timer and by cron, with a token, over TLS and a socket; one host has none.
# snapshot: */snapshots.hcl */s1/*backup* */t1/*backup* */t1/*/supervisor/* */consul.rules.yml
consulgen: 1
consul: { version: 1.10.11, unit: consul.agent }
agent: { data_dir: /opt/consul, primary_datacenter: dc1, client_addr: 0.0.0.0, acl: { enabled: true, default_policy: deny, tokens: { agent: { secret: agent } }, enable_token_persistence: true } }
backup: { token_file: /root/backup.token }
datacenters:
  dc1:
    servers:
      backup: { every: 30m, keep: 3, dir: "/srv/of the/snaps", run_on: all, textfile_dir: /var/lib/node_exporter }
      hosts:
        "s[1:2]": { address: "10.61.0.[1:2]" }
        s3: { address: 10.61.0.3, backup: null }
    clients:
      hosts:
        c1: { address: 10.61.1.1 }
  dc2:
    consul: { service_manager: supervisor }
    backup: { every: 6h }
    servers:
      agent:
        addresses: { http: "127.0.0.1 unix:///run/consul/http.sock" }
      hosts:
        "t[1:3]": { address: "10.62.0.[1:3]" }
secrets: { agent: { file: /etc/consul.d/agent.token } }
prometheus: { alerts: true, alertmanagers: [], scrape_agents: true, scrape_interval: 10s, token_file: /etc/prometheus/consul.token }
lint: { ignore: { scrape-unreachable-agent: "a proxy on the host" } }
