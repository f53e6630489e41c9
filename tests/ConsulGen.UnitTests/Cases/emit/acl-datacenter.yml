# The old key names the primary, so `primary_datacenter` isn't derived.
# snapshot: */a1/*/consul.hcl */b1/install.conf#^initial_token_key
consul: { version: 1.10.12 }
agent: { acl_datacenter: b }
datacenters:
  a: { servers: { hosts: { a1: { address: 10.0.0.1 } } } }
  b: { servers: { hosts: { b1: { address: 10.0.1.1 } } } }
lint:
  ignore:
    acl-not-enabled: another topic
    deprecated-agent-key: the topic
    replication-token-missing: another topic
    single-server: a short snapshot
