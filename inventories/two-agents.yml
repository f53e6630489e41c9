# yaml-language-server: $schema=../schemas/inventory.schema.json
#
# Consul 1.1.0 is old, and gets no more security fixes. For a new cluster, start with `consulgen init`.
#
# A server and a client, to learn how Consul works. `data_dir` is in /tmp, which a reboot can clear, so use another
# directory for a cluster that must last. Consul 1.1.1 and later have the safer `enable_local_script_checks`.
consulgen: 1
name: two-agents

consul:
  version: 1.1.0
  config_dir: /etc/consul.d

agent:
  data_dir: /tmp/consul
  enable_script_checks: true

acl: false # a trusted network

datacenters:
  dc1:
    servers:
      hosts:
        agent-one: { address: 172.20.20.10 }
    clients:
      hosts:
        agent-two: { address: 172.20.20.11 }

lint:
  ignore:
    data-in-temporary-directory: the demo starts from nothing after each reboot
    single-server: a demo with one server
