# A deployment waits for the interval and the timeout of a check, by default 30 seconds for a script and 10 for HTTP.
# snapshot: deploy/contract.json#"role":"client"
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { enable_local_script_checks: true }
      services:
        queue: { port: 81, checks: [{ args: [/usr/local/bin/check-queue], interval: 5s }] }
        web: { port: 80, checks: [{ http: "http://localhost/health", interval: 5s }] }
      hosts: { c1: { address: 10.0.1.1 } }
