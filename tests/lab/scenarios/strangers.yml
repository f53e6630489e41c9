# Each datacenter is a cluster of its own, with other decisions about strangers.
consul: { version: 1.21.4 }
federation: none
agent: { disable_update_check: true }
datacenters:
  trusting:
    acl: false
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
  acls-alone:
    gossip: false
    tls: false
    acl: true
    ui: true
    servers: { hosts: { s2: { address: 10.0.0.2 } } }
  closed:
    gossip: true
    tls: true
    acl: true
    ui: true
    agent: { addresses: { grpc_tls: 0.0.0.0 } }
    servers: { hosts: { s3: { address: 10.0.0.3 } } }
  issuing:
    tls: { clients: auto_encrypt }
    acl: false
    servers: { hosts: { s4: { address: 10.0.0.4 } } }
  plain-gossip:
    gossip: false
    tls: true
    acl: true
    servers: { hosts: { s5: { address: 10.0.0.5 } } }
  walled:
    firewall: nftables
    agent: { client_addr: 0.0.0.0 }
    servers: { hosts: { s6: { address: 10.0.0.6 } } }
  allowing:
    gossip: true
    tls: { https: true }
    acl: { default_policy: allow }
    agent: { client_addr: 0.0.0.0 }
    servers: { hosts: { s7: { address: 10.0.0.7 } } }
