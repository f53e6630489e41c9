# acl/: policies, tokens and how agents are reached, by release; services with sidecars and tokens of their own; another datacenter.
# snapshot: cluster/* */one1/*.hcl */two1/*.hcl */web?/*.hcl */secrets.json */consul.scrape.yml
# snapshot: */one1/install.conf#^secret */two1/install.conf#^secret */web1/install.conf#^(secret|source)
# snapshot: */web2/install.conf#^(api|agent_file)=
lint: { ignore: { service-name-not-dns: it is to become the name of a policy, scrape-unreachable-agent: a proxy on the host } }
consul: { version: 1.21.4 }
secrets:
  agent_token: { file: "/etc/consul.d/${node_name}.token" }
  web_token: { file: /etc/consul.d/web.token }
  replication: { file: /etc/consul.d/replication.token }
  management: { env: CONSUL_MANAGEMENT_TOKEN }
acl: { tokens: { agent: { secret: agent_token }, replication: { secret: replication }, initial_management: { secret: management } } }
tls: { https: true }
agent: { data_dir: /opt/consul, primary_datacenter: dc1, connect: { enabled: true } }
datacenters:
  dc1:
    servers:
      hosts:
        "one[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      services:
        web: { port: 80, tags: [www], token: { secret: web_token } }
        "odd name/x": { port: 81, tags: [www], connect: { sidecar_service: {} } }
      agent: { ports: { grpc_tls: 8503 } }
      hosts:
        web1: { address: 10.0.0.11 }
        web2:
          address: 10.0.0.12
          services: null
          agent:
            addresses: { http: "unix:///run/consul/http.sock" }
            checks: [{ id: disk, name: disk, args: [/bin/true], interval: 30s }]
            enable_local_script_checks: true
  dc2:
    servers:
      hosts:
        "two[1:3]": { address: "10.0.1.[1:3]" }
prometheus: { jobs: { web: { tags: [www] } }, token_file: /etc/prometheus/consul.token }
