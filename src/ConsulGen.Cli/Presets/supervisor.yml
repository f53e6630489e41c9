# Three servers and two clients under supervisor, where there is no systemd.
# To explain a key, run: consulgen explain KEY
consulgen: 1

consul:
  version: @@@@@                      # the Consul release that you run
  service_manager: supervisor

supervisor:                           # supervisor's own settings
  # conf_dir: /etc/supervisord.d      # on Red Hat
  startsecs: 5
  stdout_logfile: /var/log/consul.log

agent:                                # settings of all agents, with Consul's own keys
  data_dir: /opt/consul

# `consulgen apply` creates the gossip key, the certificates and the tokens.
gossip: true
tls: true
acl: true

datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: 10.0.0.3, zone: c }
    clients:
      hosts:
        "client[1:2]": { address: "10.0.1.[1:2]" }
