# output: bundles
# snapshot: README.md#^##.Deploy
consul: { version: 1.21.4 }
deploy: { hosts: external, api: "https://10.0.0.1:8501" }
tls: { https: true }
acl: true
secrets: { circonus: { file: /etc/circonus.token } }
agent: { telemetry: { circonus_api_token: { secret: circonus } }, addresses: { https: "127.0.0.1 ${address}" } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
