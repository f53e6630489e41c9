# Two agents that forgot to be told apart, and one that was.
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers:
      hosts:
        node1: { address: 10.0.0.1 }
        node2: { address: 10.0.0.1 }
        node3:
          address: 10.0.0.1
          port_offset: 20000
          consul: { config_dir: /etc/consul-c, unit: consul-c }
          agent: { data_dir: /opt/consul-c }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.0.1 }
