# Two datacenters joined over the WAN, with one gossip key, one CA, and ACLs from dc1.
# Check it with: consulgen lint FILE --profile production. To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul
  primary_datacenter: dc1             # stores ACLs for all datacenters
  translate_wan_addrs: true           # lookups from other datacenters return WAN addresses

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true
# firewall: nftables                  # or firewalld, ufw

datacenters:
  dc1:
    # networks: [10.1.0.0/16]         # firewalls accept these, and don't list each agent
    servers:
      hosts:                          # add wan_address if dc2 needs another address
        dc1-server1: { address: 10.1.0.1, zone: a }
        dc1-server2: { address: 10.1.0.2, zone: b }
        dc1-server3: { address: 10.1.0.3, zone: c }
    clients:
      hosts:
        "dc1-client[1:2]": { address: "10.1.1.[1:2]" }
  dc2:
    # networks: [10.2.0.0/16]
    servers:
      hosts:
        dc2-server1: { address: 10.2.0.1, zone: d }
        dc2-server2: { address: 10.2.0.2, zone: e }
        dc2-server3: { address: 10.2.0.3, zone: f }
    clients:
      hosts:
        "dc2-client[1:2]": { address: "10.2.1.[1:2]" }
