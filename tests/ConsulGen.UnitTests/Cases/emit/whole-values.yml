# A placeholder alone becomes what it stands for: a number, a list, a mapping; in a list its items. Other hosts' addresses, of servers and of one
# host, also where they are made of variables, and in another datacenter. Strings become what Consul takes, at any depth.
# snapshot: */consul.d/*
consul: { version: 1.21.4, config_format: json }
agent: { primary_datacenter: dc1 }
lint: { ignore: { join-other-datacenter: tests a list in a list } }
vars:
  port: 80
  net: 10.0.1.
  tags: [a, "${node_name}"]
  extra: { team: infra, floor: 5 }
  check: { tcp: "${address}:80", interval: 10s, success_before_passing: "3" }
  checks: ["${vars.check}"]
  limits: { http_max_conns_per_client: "400" }
datacenters:
  dc1:
    servers:
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]", zone: "z[1:3]" } }
    clients:
      agent: { "retry_join+": ["${servers.dc2}"], limits: "${vars.limits}" }
      services:
        web: { port: "${vars.port}", tags: "${vars.tags}", "tags+": [x, "${vars.tags}", "${vars.port}"], checks: "${vars.checks}", meta: "${vars.extra}" }
      hosts:
        app1: { address: "${vars.net}1", agent: { recursors: "${servers}", node_meta: { mon: "http://${hosts.mon.address}:9090" } } }
        mon: { address: "${vars.net}${index}", services: { web: { checks: null, tags: null } } }
  dc2:
    servers:
      hosts: { "t[1:3]": { address: "10.2.0.[1:3]", zone: "z[1:3]" } }
      agent: { node_meta: { mon: "${hosts.mon.address}" } }
