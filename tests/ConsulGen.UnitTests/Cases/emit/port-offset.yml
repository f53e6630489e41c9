# An offset moves what is on: what the release opens by itself, and what the inventory says; -1 stays. Joins name the port.
# snapshot: */consul.hcl
consul: { version: 1.13.9, unit: "consul-${node_name}", config_dir: "/etc/consul-${node_name}" }
agent: { data_dir: "/opt/${node_name}", ports: { https: 8501, serf_wan: -1, sidecar_max_port: 21255, sidecar_min_port: 21000 } }
datacenters:
  dc1:
    servers:
      hosts:
        a: { address: 10.0.0.1 }
        b: { address: 10.0.0.1, port_offset: 10000 }
        # From 1.14.0 a server opens gRPC over TLS, which moves too.
        c: { address: 10.0.0.1, port_offset: 20000, consul: { version: 1.14.11 } }
    clients:
      hosts:
        d: { address: 10.0.0.2, port_offset: 1 }
lint:
  ignore:
    https-without-certificate: the certificate is not what this case is about
    machine-holds-quorum: the case is about one machine
