# yaml-language-server: $schema=../../schemas/inventory.schema.json
#
# The facts of each host stay in Ansible: its environment, and a table of the instances that it runs.
consulgen: 1
name: beacons

consul: { version: 2.1.1 }

gossip: true
tls: true
acl: true

# An export of Ansible. With `deploy.ansible_inventory`, `consulgen prepare` writes it for you.
hosts_from: { file: hosts.json, vars: [env, nodes] }

datacenters:
  dc1:
    servers:
      hosts_from: { group: consul }

    clients:
      hosts_from: { group: beacons }
      agent: { node_meta: { env: "${vars.env}" } }
      services:
        beacon:
          loop: "${vars.nodes}"               # one instance for each item
          id: "beacon-${item.branch}"
          port: "${item.port}"
          tags: ["${item.branch}"]
          checks: [{ http: "http://${address}:${port}/health", interval: 10s }]
        geth: { managed: false, port: 8545 }  # Its own Ansible role installs its file.
