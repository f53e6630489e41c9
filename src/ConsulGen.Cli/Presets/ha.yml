# Three servers and two clients, with encryption and ACLs. It tolerates one server failure.
# To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run
  # binary: /usr/local/bin/consul
  # config_dir: /etc/consul.d
  # service_manager: systemd          # or supervisor

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true
# ui: true                            # the web UI, over HTTPS on the servers

# ssh: { user: deploy }               # a user with sudo, if you have no Ansible inventory

datacenters:
  dc1:
    # firewall: nftables              # or firewalld, ufw
    # networks: [10.0.0.0/16]         # firewalls accept these, and don't list each agent
    servers:
      hosts:                          # or take them from Ansible: consulgen init --from hosts.ini
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
    clients:
      # apps: { vault: {} }           # programs that get a token for the local agent
      # services:                     # services on every client
      #   node-exporter:
      #     port: 9100
      #     checks: [{ http: "http://${address}:9100/metrics", interval: 10s }]
      hosts:
        "client[1:2]": { address: "10.0.1.[1:2]" }
