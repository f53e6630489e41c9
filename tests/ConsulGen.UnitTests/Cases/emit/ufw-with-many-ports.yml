# 14 sidecars with ports of their own: ufw takes 15 ports in a rule.
# snapshot: */s1/*-ufw
consulgen: 1
consul: { version: 1.18.2 }
agent: { data_dir: /opt/consul }
firewall: ufw
services:
  a1: { port: 9001, connect: { sidecar_service: { port: 21001 } } }
  a2: { port: 9002, connect: { sidecar_service: { port: 21002 } } }
  a3: { port: 9003, connect: { sidecar_service: { port: 21003 } } }
  a4: { port: 9004, connect: { sidecar_service: { port: 21004 } } }
  a5: { port: 9005, connect: { sidecar_service: { port: 21005 } } }
  a6: { port: 9006, connect: { sidecar_service: { port: 21006 } } }
  a7: { port: 9007, connect: { sidecar_service: { port: 21007 } } }
  a8: { port: 9008, connect: { sidecar_service: { port: 21008 } } }
  a9: { port: 9009, connect: { sidecar_service: { port: 21009 } } }
  a10: { port: 9010, connect: { sidecar_service: { port: 21010 } } }
  a11: { port: 9011, connect: { sidecar_service: { port: 21011 } } }
  a12: { port: 9012, connect: { sidecar_service: { port: 21012 } } }
  a13: { port: 9013, connect: { sidecar_service: { port: 21013 } } }
  a14: { port: 9014, connect: { sidecar_service: { port: 21014 } } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
