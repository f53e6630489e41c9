# Two clusters that know nothing of each other: no primary, so that each makes its first token, no join over the WAN, a token of each for Prometheus, alerts that do not speak of one.
# snapshot: cluster/* */e1/*.hcl */w1/*.hcl */consul.scrape.yml#credentials_file|targets: */consul.rules.yml
consul: { version: 1.18.2 }
federation: none
acl: { tokens: { initial_management: { secret: management } } }
secrets: { management: { env: CONSUL_MANAGEMENT_TOKEN } }
agent: { client_addr: "127.0.0.1 ${address}", peering: { enabled: true } }
datacenters:
  east:
    servers: { hosts: { "e[1:3]": { address: "192.0.2.[1:3]", zone: "z[1:3]" } } }
  west:
    servers: { hosts: { "w[1:3]": { address: "198.51.100.[1:3]", zone: "z[1:3]" } } }
prometheus: { token_file: "/etc/prometheus/${datacenter}.token", jobs: { node: { tags: [metrics] } }, scrape_agents: true, alerts: true, alertmanagers: [] }
lint: { ignore: { public-address-without-firewall: a short snapshot, lookup-finds-nothing: no instance is needed here } }
