# snapshot: */lb?/*/stream.d/*
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { "c[1:2]": { address: "10.0.1.[1:2]", port_offset: 100 } } }
    load_balancers:
      listeners: { servers: [http], clients: [dns] }
      nginx:
        proxy_timeout: 15m
        upstream: { server: max_fails=5 }
        dns: { proxy_timeout: 5s }
        http: { proxy_protocol: true, access_log: null, upstream: { hash: "$remote_addr consistent" } }
      hosts:
        lb1: { address: 10.0.2.1, port_offset: 20000 }
        lb2: { address: 10.0.2.1, listeners: { servers: null }, nginx: { dns: { upstream: { random: true, server: null } } } }
lint: { ignore: { api-without-acl: not what this case is about, connection-limit-behind-proxy: nobody connects } }
