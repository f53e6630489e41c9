# Traits lie between what a level inherits and what it sets itself, in the order given; a trait's own traits below it, each once; lists
# that add do so over all of them, over what is derived too, and begin anew below a null.
# snapshot: */consul.d/*
consul: { version: 1.21.4, config_format: json }
agent: { recursors: [192.0.2.1], node_meta: { set: inventory } }
traits:
  team: { vars: { team: infra }, agent: { node_meta: { team: "${vars.team}", set: team } } }
  vault:
    traits: [team]
    zone: v
    services: { vault: { port: 8200, "tags+": [vault], checks: [{ tcp: "${address}:8200", interval: 10s }] } }
    systemd: { Service: { LimitNOFILE: 70000 } }
  web:
    traits: [team]
    agent: { node_meta: { set: web }, "recursors+": [192.0.2.2] }
    services: { web: { port: 80, tags: [http] } }
datacenters:
  dc1:
    servers:
      hosts: { s1: { address: 10.0.0.1 } }
    clients:
      traits: [web]
      agent: { "retry_join+": [10.0.0.99] }
      hosts:
        plain: { address: 10.0.0.11 }
        again: { address: 10.0.0.12, traits: [web, vault], agent: { "recursors+": [192.0.2.3] } }
        "own[1:2]":
          address: "10.0.0.[21:22]"
          traits: [vault]
          zone: w
          vars: { team: "t[1:2]" }
          agent: { node_meta: { set: host } }
          services: { web: { "tags+": ["t[1:2]"], tags: [first] }, vault: null }
        anew: { address: 10.0.0.13, agent: { recursors: null }, services: { web: { "tags+": ["${node_name}"] } } }
lint: { ignore: { single-server: a case, server-without-zone: a case } }
