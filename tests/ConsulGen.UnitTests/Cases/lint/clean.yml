# Several agents on one machine that do not meet: other addresses, other ports, -1.
consul: { version: 1.21.4, unit: "consul-${node_name}", config_dir: "/etc/consul-${node_name}" }
agent: { data_dir: "/opt/${node_name}", limits: { http_max_conns_per_client: 1000 }, ports: { grpc_tls: -1 } }
datacenters:
  dc1:
    servers:
      agent: { client_addr: "127.0.0.1 ${address}" }
      hosts:
        a: { address: 10.0.0.1 }
        b: { address: 10.0.0.1, port_offset: 10000 }
        c: { address: 10.0.0.1, port_offset: 20000 }
    clients:
      hosts:
        d: { address: 10.0.0.1, agent: { client_addr: 127.0.0.2, ports: { serf_lan: 9301 } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb: { address: 10.0.0.1, port_offset: 30000 }
acl: true
lint: { ignore: { machine-holds-quorum: the case is about one machine } }
