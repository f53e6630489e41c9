# Each released version must accept this inventory. Only the hosts know the addresses that their agents advertise.
consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true, bind_addr: '{{ GetInterfaceIP "eth0" }}' }
gossip: true
tls: true
acl: true
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
      hosts:
        web1: { address: 10.0.1.1 }
