# Only the machines for adopt-datacenters.sh, which installs Consul on them without ConsulGen.
consul: { version: 1.21.4 }
acl: false
datacenters:
  dc1:
    servers: { hosts: { server1: { address: 192.168.1.1 } } }
    clients: { hosts: { web1: { address: 192.168.1.11 } } }
  dc2:
    servers: { hosts: { far1: { address: 192.168.2.1 } } }
    clients: { hosts: { web2: { address: 192.168.2.11 } } }
