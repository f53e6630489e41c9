# What is no time, no number, no path; what saves nothing.
consulgen: 1
consul: { version: 1.10.11 }
agent: { data_dir: /opt/consul }
backup: { every: 10s, keep: 0, dir: snaps, run_on: two, until: never }
datacenters:
  dc1:
    servers:
      hosts:
        "node[1:2]": { address: "10.0.0.[1:2]" }
        node3: { address: 10.0.0.3, backup: { dir: /opt/consul/snaps } }
  dc2:
    servers:
      backup: null
      hosts:
        "other[1:3]": { address: "10.1.0.[1:3]" }
    clients:
      backup: { every: 2h }
      hosts:
        web1: { address: 10.0.1.1 }
