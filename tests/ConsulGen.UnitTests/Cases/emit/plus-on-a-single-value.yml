# snapshot: */web1/*/service-web.hcl
consul: { version: 2.1.1 }
vars: { tags: prod }
datacenters:
  dc1:
    servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      vars: { "tags+": [web] }
      services: { web: { port: 80, tags: ["${vars.tags}"] } }
      hosts: { web1: { address: 10.0.1.1 } }
