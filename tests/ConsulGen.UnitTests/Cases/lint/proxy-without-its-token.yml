# The token that registers a service isn't used for its proxy.
consul: { version: 1.21.4 }
secrets: { token: { env: TOKEN } }
agent:
  ports: { grpc: 8502 }
  acl:
    enabled: true
    default_policy: deny
    tokens: { agent: { secret: token }, dns: { secret: token }, config_file_service_registration: { secret: token } }
services:
  web: { port: 80, connect: { sidecar_service: {} } }
  db: { port: 5432, token: { secret: token }, connect: { sidecar_service: {} } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
