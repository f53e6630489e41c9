# snapshot: README.md#^##.Deploy
consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://consul.example.org" }
datacenters:
  dc1:
    servers: { managed: false, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { web1: { address: 10.0.1.1 } } }
