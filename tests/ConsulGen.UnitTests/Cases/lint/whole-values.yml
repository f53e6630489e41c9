# Placeholders that stand for nothing, for the wrong thing, for themselves; what a whole value holds is checked as if it stood there.
consul: { version: 1.21.4 }
agent:
  data_dir: /opt/consul
  primary_datacenter: dc1
  node_meta: { a: "${hosts.monitr1.address}", b: "${hosts.monitor1}", c: "${servers.dc3}", d: "to ${servers}", e: "${hosts.app1.address}", f: "${server}" }
vars:
  resolvers: ["${vars.fallback}"]
  fallback: "x${vars.resolvers}"
  label: "${vars.label}"
  checks: [{ tcp: "${address}:80", intervall: 10s, interval: 10 }, plain]
  nested: { a: { b: c } }
datacenters:
  dc1:
    servers:
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]", zone: "z[1:3]" } }
    clients:
      hosts:
        monitor1: { address: "${hosts.s1.address}" }
        app1: { address: 10.0.1.8, agent: { recursors: "${vars.resolvers}", node_name: "${vars.label}", ports: "${vars.nested.a.b}" } }
        web: { address: 10.0.1.9, services: { web: { port: "${servers}", checks: "${vars.checks}", meta: "${vars.nested}", tags: "${vars.nested}" } } }
  dc2:
    servers:
      hosts: { "t[1:3]": { address: "10.2.0.[1:3]", zone: "z[1:3]" } }
    clients:
      hosts:
        app1: { address: 10.2.1.8 }
  dc4:
    servers:
      hosts: { "v[1:3]": { address: "10.4.0.[1:3]", zone: "z[1:3]" } }
