# Each datacenter has another variant of tokens and TLS. All are taken over.
# snapshot removed-tokens: hosts/removed/*/consul.hcl hosts/removed/*/secrets.json cluster/removed/acl.json
# snapshot mesh: hosts/meshed/*/consul.hcl hosts/meshed/*/secrets.json cluster/meshed/acl.json
# snapshot mesh: */proxies/*.service#connect.envoy */proxies/install.conf#^proxy= cluster/meshed/*/app-*
# snapshot mesh: */api-gateway.hcl */envoy-json.hcl
# snapshot old-versions: hosts/old*/consul.hcl hosts/old*/secrets.json cluster/old*/acl.json */agent-oldest-c.hcl
# snapshot old-versions: */agent-older-s.hcl
# snapshot web-ui: hosts/own/*/consul.hcl */own-s/install.conf#^(secret_file|source)=
# snapshot web-ui: */own-c/install.conf#^(secret_file|source)=
# snapshot readme: README.md !README.md#^##.Members
# snapshot contract: deploy/contract.json#"(imported|versions|clusters|ui)"
# snapshot contract: deploy/contract.json#"name":"(meshed-s|proxies|older-s|oldest-c|no-tokens|own-named)"
# snapshot alerts: */consul.rules.yml#expr:
imported: true
federation: none
consul: { version: 1.21.4 }
secrets: { agent_token: { env: SHARED_AGENT_TOKEN }, visitor: { env: VISITOR_TOKEN }, own: { env: OWN_TOKEN } }
gossip: true
tls: true
acl: true
agent: { client_addr: 0.0.0.0 }
lint:
  ignore:
    api-unencrypted: a test
    default-token-exposed: a test
    single-server: a short snapshot
    known-bad-release: old releases are a variant
    scrape-unreachable-agent: another topic
datacenters:
  removed:
    servers: { hosts: { removed-s: { address: 10.20.0.11, acl: { tokens: { dns: null } } } } }
    clients:
      services: { web: { port: 8091 } }
      hosts:
        no-tokens: { address: 10.20.1.21, acl: { tokens: null } }
        no-agent-token: { address: 10.20.1.22, agent: { acl: { tokens: null } } }
        no-dns-token: { address: 10.20.1.23, agent: { acl: { tokens: { dns: null } } } }
        only-default: { address: 10.20.1.24, acl: { tokens: { agent: null, default: { secret: visitor } } } }
        own-token: { address: 10.20.1.25, acl: { tokens: { agent: { secret: own } } } }
  meshed:
    port_offset: 30
    tls: { clients: auto_encrypt }
    acl: { grant_mesh_write: true }
    consul: { version: 2.1.1 }
    servers: { hosts: { meshed-s: { address: 10.21.0.31 } } }
    clients:
      agent: { ports: { server: 8300 } }
      hosts:
        only-grpc-tls: { address: 10.21.1.41, agent: { ports: { grpc_tls: 8503 } } }
        proxies:
          address: 10.21.1.42
          envoy: true
          agent: { ports: { sidecar_min_port: 21000, sidecar_max_port: 21001 } }
          services:
            squatter: { port: 21030 }
            admin-squatter: { port: 19031 }
            front: { kind: api-gateway }
            raw:
              port: 8092
              connect: { sidecar_service: { proxy: { config: { envoy_extra_static_clusters_json: "{}" } } } }
  oldest:
    consul: { version: 1.5.3 }
    tls: { clients: auto_encrypt, https: true }
    servers: { hosts: { oldest-s: { address: 10.22.0.51 } } }
    clients:
      services: { web: { port: 8093 }, mail: { port: 8097, token: { secret: own } } }
      hosts: { oldest-c: { address: 10.22.1.61 } }
  older:
    consul: { version: 1.7.14 }
    tls: { verify: none }
    gossip: { verify: none }
    servers: { hosts: { older-s: { address: 10.23.0.71, ui: true } } }
  own:
    tls: null
    ui: true
    agent: { client_addr: null }
    servers:
      hosts:
        own-s: { address: 10.24.0.81, agent: { tls: { https: { cert_file: /etc/ui.pem, key_file: /etc/ui.key } } } }
    clients:
      hosts:
        own-named: { address: named.example.org }
        own-c:
          address: 10.24.1.91
          agent: { bind_addr: 10.24.1.92, tls: { defaults: { cert_file: /etc/all.pem, key_file: /etc/all.key } } }
prometheus: { address: 10.9.0.91, scrape_agents: true, alerts: true, alertmanagers: [] }
