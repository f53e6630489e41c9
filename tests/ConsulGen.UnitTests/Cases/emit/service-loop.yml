# snapshot: */web1/*/service-* */web1/install.conf#^foreign_service=
consul: { version: 2.1.1 }
acl: true
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      services:
        web: { loop: [8081, 8082], id: "web-${item}", port: "${item}", meta: { url: "http://${address}:${port}" } }
        geth: { managed: false, port: 8545 }
      hosts: { web1: { address: 10.0.1.1 } }
