consul: { version: 1.18.2 }
agent:
  bind_addr: GetPrivateInterfaces | include "network" "10.0.0.0/8" | attr "address"
  ports: { grpc_tls: "127.0.0.1", http: "8501", rpc: 8400 }
  addresses: { dns: 10.0.0.300, rpc: 127.0.0.1 }
  retry_join: true
  retry_join_ec2: { region: eu-west-1 }
  statsd_addr: 127.0.0.1:8125
  tls: { verify_server_hostname: true }
  node_name: node1
services: { web: { port: 80, checks: [{ script: /usr/bin/true, interval: 10s }] } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { bind_addr: 0.0.0.0, node_name: null }
      hosts: { c1: { address: c1.example.com }, c2: { address: 10.0.1.2, agent: { bind_addr: "" } }, "c[3:9]": { address: "[2001:db8::[3:9]]" } }
