# A domain may end in a dot and be of any case. Releases are compared each for itself.
agent: { primary_datacenter: dc1, domain: Example. }
datacenters:
  dc1: { servers: { agent: { acl: { enabled: true, default_policy: deny } }, hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } } }
  dc2: { agent: { domain: example }, servers: { agent: { acl: { enabled: true } }, hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } } }
  dc3: { agent: { primary_datacenter: dc3, domain: corp }, servers: { agent: { acl: { enabled: true, default_policy: deny } }, hosts: { "c[1:2]": { address: "10.2.0.[1:2]" }, c3: { address: 10.2.0.3, agent: { connect: { enabled: false } } } } } }
