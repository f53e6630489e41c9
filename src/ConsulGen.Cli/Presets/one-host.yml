# Three servers on one machine, for learning. Each has its own ports, files and unit.
# To explain a key, run: consulgen explain KEY
consulgen: 1

consul:                               # each agent needs its own paths
  version: @@@@@                      # the Consul release that you run
  config_dir: /etc/consul-${index}.d
  unit: consul-${index}

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul-${index}

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true

datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.1, port_offset: 10000 }
        server3: { address: 10.0.0.1, port_offset: 20000 }

lint:
  ignore:
    machine-holds-quorum: a cluster for learning
