# Facts, vars of vars, types that survive, a literal ${, Consul's own templates.
# snapshot: */consul-dc1/*
name: places
consul: { version: 1.21.4, config_dir: "/etc/consul-${datacenter}" }
vars: { port: 9100, path: /metrics, url: "http://${address}:${vars.port}${vars.path}", tags: [a, "${zone}"], nested: { deep: "yes" } }
agent:
  data_dir: /opt/consul
  node_meta: { place: "${name}/${datacenter}/${role}/${zone}/${node_name}/${index}/${address}", literal: "$${not} $ {{ x }}", deep: "${vars.nested.deep}" }
  client_addr: '{{ GetInterfaceIP "eth0" }} 127.0.0.1'
services:
  exporter: { port: "${vars.port}", tags: "${vars.tags}", checks: [{ http: "${vars.url}", interval: 10s }] }
datacenters:
  dc1:
    zone: a
    servers:
      hosts:
        s10: { address: 10.0.0.10 }
        s9: { address: 10.0.0.9, zone: b }
        s1: { address: 10.0.0.1, vars: { port: 9200 } }
lint: { ignore: { ansible-feature: braces must stay, api-without-acl: not what this case is about, zone-holds-quorum: the zone is only a word here } }
