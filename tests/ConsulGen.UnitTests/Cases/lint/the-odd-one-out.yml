# One server differs from the others, and is what is reported, be it the first or the last, of the names or of the file. Of dc3 each
# has a number, and none is right.
consul: { version: 1.18.2 }
lint: { ignore: { plaintext-secret: the keys are for a test } }
agent: { primary_datacenter: dc1, encrypt: "ZXZlbiBldmVuIGV2ZW4gZXZlbiBldmVuIGV2ZW4gZXY=", autopilot: { min_quorum: 2 } }
datacenters:
  dc1:
    servers:
      hosts:
        a1:
          address: 10.0.0.1
          agent:
            autopilot: { min_quorum: 1 }
            bootstrap_expect: 5
            domain: corp
            encrypt: "b2RkIG9kZCBvZGQgb2RkIG9kZCBvZGQgb2RkIG9kZCE="
        "a[2:3]": { address: "10.0.0.[2:3]" }
    clients: { hosts: { a4: { address: 10.0.0.4 } } }
  dc2:
    servers:
      hosts:
        "b[1:2]": { address: "10.1.0.[1:2]" }
        b3:
          address: 10.1.0.3
          agent:
            autopilot: { min_quorum: 1 }
            bootstrap_expect: 5
            domain: corp
            encrypt: "b2RkIG9kZCBvZGQgb2RkIG9kZCBvZGQgb2RkIG9kZCE="
  dc3:
    servers:
      hosts:
        "c[1:2]": { address: "10.2.0.[1:2]", agent: { bootstrap_expect: 5 } }
        c3: { address: 10.2.0.3, agent: { bootstrap_expect: 4 } }
