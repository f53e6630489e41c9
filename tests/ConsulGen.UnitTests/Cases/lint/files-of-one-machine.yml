# Hosts of one machine whose settings differ, but some of whose files have the same path.
consulgen: 1
consul: { version: 1.21.4, config_dir: "/etc/${node_name}.d" }
backup: { dir: "/backup/${node_name}" }
agent: { data_dir: "/opt/${node_name}", client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers:
      files: { motd: { text: "{{ node_name }}", dest: /etc/motd } }
      hosts:
        node1: { address: 10.0.0.1, consul: { unit: consul.a, service_manager: supervisor } }
        node2: { address: 10.0.0.1, consul: { unit: consul_a, service_manager: supervisor }, port_offset: 10 }
        node3: { address: 10.0.0.2, files: { haproxy: { text: "on", dest: /etc/haproxy } } }
    load_balancers:
      software: haproxy
      listeners: { servers: [http] }
      hosts: { lb1: { address: 10.0.0.2, port_offset: 10 } }
