consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { disable_update_check: true }
gossip: true
tls: true
acl: true
prometheus: true
lint: { ignore: { single-server: a test cluster } }
datacenters:
  dc1:
    servers:
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
      agent:
        enable_local_script_checks: true
        watches: [{ type: service, service: shop, args: [/usr/bin/tee, /opt/consul/watched] }]
      services:
        shop: { port: 80, checks: [{ args: [/usr/bin/node, -e, "process.exit(0)"], interval: 5s, timeout: 30s }] }
      hosts:
        web1: { address: 10.0.1.1 }
