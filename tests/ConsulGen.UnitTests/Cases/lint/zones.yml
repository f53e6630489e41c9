# Five in three zones and four in four are fine, and so is a datacenter without zones; four in two are not, whatever falls.
datacenters:
  dc1: { servers: { hosts: { "a[1:2]": { address: "10.0.0.[1:2]", zone: az1 }, "a[3:4]": { address: "10.0.0.[3:4]", zone: az2 }, a5: { address: 10.0.0.5, zone: az3 } } } }
  dc2: { servers: { hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } } }
  dc3: { servers: { hosts: { "c[1:2]": { address: "10.2.0.[1:2]", zone: az1 }, "c[3:4]": { address: "10.2.0.[3:4]", zone: az2 } } } }
  dc4: { servers: { hosts: { "d[1:5]": { address: "10.3.0.[1:5]", zone: "[p:t]" }, "d[6:7]": { address: "10.3.0.[6:7]" } } } }
  dc5: { servers: { hosts: { "e[1:3]": { address: "10.4.0.[1:3]" } } }, clients: { zone: az1, hosts: { e4: { address: 10.4.0.4 } } } }
  dc6: { servers: { hosts: { "f[1:3]": { address: "10.5.0.[1:3]", zone: "" } } } }
lint: { ignore: { implicit-primary-datacenter: of no matter here } }
