# snapshot: README.md
consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://10.0.0.1:8501", ansible_inventory: hosts.ini }
tls: { https: true }
acl: { api_tokens: { colleagues: { policies: [builtin/global-read-only] } } }
ui: true
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients:
      hosts:
        other: { address: 10.0.1.1, managed: false }
        web1: { address: 10.0.1.2, agent: { ports: { grpc_tls: 8503 } }, services: { web: { port: 80, connect: { sidecar_service: {} } } } }
lint: { ignore: { single-server: a short snapshot } }
