# The agent owns the parent of its configuration, and another user the directory of a file.
consul: { version: 1.21.4, config_dir: /opt/consul/config }
acl: false
lint: { ignore: { single-server: a test } }
files: { app: { dest: /etc/app.d/app.conf, text: a, owner: nobody, group: nogroup, mode: "0640" } }
datacenters:
  dc1:
    servers:
      agent: { client_addr: 0.0.0.0 }
      hosts: { server1: { address: 10.0.0.1 } }
    load_balancers:
      listeners: { servers: [dns] }
      hosts: { lb1: { address: 10.0.0.9 } }
