# The file can have the mesh's root, and ConsulGen doesn't write it. So there is only one warning.
consul: { version: 1.21.4 }
tls: { certificates: external, https: true, clients: auto_encrypt, ca: /etc/ssl/certs/ca-certificates.crt }
agent: { ports: { http: -1 } }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      apps: { nomad-client: {} }
      hosts: { web1: { address: 10.0.1.1 } }
