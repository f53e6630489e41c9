# The README says nothing about the failure of a zone, because s3 could be in either of them.
# snapshot: README.md#keeps.working
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers:
      hosts:
        s1: { address: 10.0.0.1, zone: a }
        s2: { address: 10.0.0.2, zone: b }
        s3: { address: 10.0.0.3 }
lint: { ignore: { server-without-zone: the subject of this case } }
