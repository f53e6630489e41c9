consulgen: 1
consul: { version: 1.6.5 }
agent: { data_dir: "/data/${node_name}" }
datacenters:
  dc1:
    servers:
      hosts:
        s1: { address: 10.0.0.1, port_offset: 10000 }
        s2: { address: 10.0.0.1, port_offset: 20000 }
    clients:
      hosts:
        c1: { address: 10.0.0.1, port_offset: 30000 }
