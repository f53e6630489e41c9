# A pool of clients. Other snapshots show how their files differ from these.
# snapshot: pools/* !*bin/consul-pool !*/consul.service !*rejoin* deploy/contract.json README.md#^##.Pools
consul: { version: 1.21.4 }
gossip: true
tls: { https: true }
acl: true
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { groups: { workers: { pool: { secrets_command: [fetch-secrets] } } } }
