consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: {}
tls: { https: true }
acl: {}
datacenters:
  dc1:
    servers:
      apps: { nomad-client: { user: nomad }, traefik: {} }
      agent: { ports: { http: -1 } }
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
      apps: { nomad-server: {}, vault: {}, patroni: { scope: main } }
      hosts:
        app1: { address: 10.0.1.1 }
        app2: { address: 10.0.1.2, agent: { ports: { http: -1 } } }
