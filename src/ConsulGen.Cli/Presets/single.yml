# One server, for tests. If it fails, all data is lost.
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run

lint:
  ignore:
    single-server: a test cluster

agent:
  data_dir: /opt/consul

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true

datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
