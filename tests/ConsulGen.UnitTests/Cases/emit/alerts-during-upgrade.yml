# Before 1.12.3, servers have no gauge for the leader, and a single one reports no contact with followers.
# Only new2 has a node exporter that a job finds.
# snapshot: */consul.rules.yml */consul.rules.test.yml#series:
# snapshot: */consul.scrape.yml#job_name.*(node|backup|renamed|labeled)
# snapshot: !*/consul.scrape.yml#scrape_(interval|timeout):|__meta_consul_(dc|node|service)|server:."10.(0.0.[23]|1)
consul: { version: 1.12.3 }
agent: { client_addr: 0.0.0.0, primary_datacenter: new }
tls: true
datacenters:
  new:
    servers:
      backup: { every: 2h }
      hosts:
        new1: { address: 10.0.0.1, backup: { every: 4h }, services: { other: { port: 9101, tags: [node] }, untagged: { port: 9100 } } }
        new2: { address: 10.0.0.2, services: { node: { port: 9100, tags: [node] } } }
        new3: { address: 10.0.0.3, consul: { version: 1.12.2 } }
    clients:
      hosts: { web1: { address: 10.0.1.1, uses: { services: [untagged] } } }
    external_services:
      nas: { address: 10.0.3.1, registered_by: new3, services: { node: { port: 9100, tags: [node] } } }
  old:
    consul: { version: 1.8.19 }
    servers: { backup: true, hosts: { old1: { address: 10.1.0.1 } } }
prometheus:
  scrape_agents: true
  alerts: true
  alertmanagers: []
  scrape_interval: 20s
  jobs:
    "node-$1": { tags: [node] }
    renamed: { tags: [node], relabel_configs: [{ target_label: job, replacement: machines }] }
    labeled: { tags: [node], relabel_configs: [{ target_label: team, replacement: ops }] }
lint: { ignore: { single-server: a short snapshot, api-without-acl: another topic, versions-too-far-apart: the topic, known-bad-release: the same } }
