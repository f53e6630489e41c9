# snapshot: cluster/* */s1/secrets.json */s1/install.conf#^secret=
lint: { ignore: { single-server: one host keeps the snapshot short } }
consul: { version: 1.21.4 }
acl: {}
secrets:
  api_token: { file: /etc/consul.d/api.token }
  egress_token: { file: /etc/consul.d/egress.token }
  mesh_token: { file: /etc/consul.d/mesh.token }
config_entries:
  - { kind: api-gateway, name: api, listeners: [{ name: web, port: 8080, protocol: http }] }
  - { kind: terminating-gateway, name: egress, services: [{ name: billing }, { name: "*" }] }
datacenters:
  dc1:
    servers:
      agent: { ports: { grpc: 8502 } }
      services:
        egress: { kind: terminating-gateway, port: 8443, token: { secret: egress_token } }
        api: { kind: api-gateway, port: 8444, token: { secret: api_token } }
        mesh: { kind: mesh-gateway, port: 8445, token: { secret: mesh_token } }
      hosts: { s1: { address: 10.0.0.1 } }
