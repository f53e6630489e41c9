# The hosts of your Ansible inventory, with encryption and ACLs. To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true

