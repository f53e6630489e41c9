consulgen: 1
name: bad
consul: { version: 1.8.4, config_format: yaml }
agent:
  bind_adr: 1.2.3.4
  log_level: INFO
  ui_config: { enabled: true }
  encrypt: "abcdefghsecret=="
  ports: { http: "8500" }
  retry_interval: 30
  retry_join: 10.0.0.1
  node_meta: { floor: 1 }
datacenters:
  DC1: {}
  dc1:
    servers:
      hosts:
        node1: { address: 10.0.0.1, node_id: 09d82408-bc4f-49e0-5555-61ef1d4842f7 }
        node2: { address: 10.0.0.1, node_id: 09D82408-bc4f-49e0-5555-61ef1d4842f7, zon: a }
        node3: { adress: 10.0.0.3 }
        node4: { address: 10.0.0.300, agent: { node_name: "${nodename}", telemetry: { prometheus_retention_time: 1m }, acl: { tokens: { agent: 1234 } } } }
    clients:
      hosts:
        "x[1:3]": { address: "10.0.1.[1:2]" }
        node1: { address: 10.0.1.9 }
        "../../etc": { address: 1.1.1.1 }
    load_balancers:
      listeners: { clients: [http, dsn, https] }
      hosts: { lb1: { address: 10.0.0.1, port_offset: 60000 } }
lint: { ignore: { even-servers-count: x } }
