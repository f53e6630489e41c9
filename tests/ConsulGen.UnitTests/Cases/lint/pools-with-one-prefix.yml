# On AWS, all names begin with ip-. Without ACLs, no token can overlap.
consulgen: 1
consul: { version: 2.1.0 }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      groups:
        api: { pool: { values_command: [/usr/local/bin/facts], values: [node_name], node_prefix: ip- } }
        search: { pool: { values_command: [/usr/local/bin/facts], values: [node_name], node_prefix: ip- } }
