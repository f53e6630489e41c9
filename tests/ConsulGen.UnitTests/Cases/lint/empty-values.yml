# Only the first `services` and the last `clients` can turn nothing off. A written null is no mistake.
consul: { version: 1.21.4 }
services:
gossip:
firewall:
tls: { https: }
agent:
  log_level:
  log_file: null
datacenters:
  dc1:
    servers:
      agent:
      backup:
      apps: { vault: }
      services: { web: { port: 80, checks: [{ tcp: "localhost:80", interval: 10s, timeout: }] } }
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
