# Servers with equivalent settings don't differ. Reported are the older words, and that east, which decides, is behind.
consul: { version: 1.10.11 }
agent: { encrypt: { secret: gossip }, ca_file: /tls/ca.pem, cert_file: /tls/agent.pem, key_file: /tls/key.pem, verify_incoming: true, verify_outgoing: true }
secrets: { gossip: { env: GOSSIP_KEY }, agent: { env: AGENT_TOKEN } }
datacenters:
  east:
    servers:
      consul: { version: 1.9.17 }
      agent: { auto_encrypt: { allow_tls: true }, acl: { tokens: { agent: { secret: agent } } } }
      hosts:
        s1: { address: 10.0.0.1, agent: { acl: { enabled: true, default_policy: deny }, primary_datacenter: east, connect: { enabled: true } } }
        s2: { address: 10.0.0.2, agent: { acl_datacenter: EAST, acl_default_policy: deny, domain: consul. } }
        s3: { address: 10.0.0.3, agent: { acl_datacenter: east, acl: { default_policy: deny } } }
  west:
    servers:
      agent: { acl_datacenter: east, acl_default_policy: deny, acl_replication_token: { secret: agent }, acl_agent_token: { secret: agent } }
      hosts: { "t[1:3]": { address: "10.1.0.[1:3]" } }
