# Programs of the bundle that connect to agents, directly or through a load balancer.
consul: { version: 1.21.4 }
prometheus: { jobs: { apps: { tags: [metrics] } } }
agent: { client_addr: 0.0.0.0, primary_datacenter: dc1, acl: { enabled: true, default_policy: deny, enable_token_persistence: true } }
datacenters:
  dc1:
    servers:
      agent:
        # Contains the WAN addresses, which is enough.
        serf_wan_allowed_cidrs: [192.0.2.0/24]
        http_config:
          block_endpoints:
            - /v1/operator # the playbook
            - /v1/catalog # nobody, because Prometheus asks the load balancer
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]", wan_address: "192.0.2.[1:3]" } }
    clients:
      services: { a: { port: 81, tags: [metrics] }, b: { port: 82, tags: [metrics] } }
      agent:
        limits: { http_max_conns_per_client: 1 }
        http_config:
          block_endpoints:
            - /v1/status # haproxy
            - /v1/health/service/ # Prometheus
            - /v1/operator # nobody
      hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } }
    load_balancers: { software: haproxy, listeners: { clients: [http] }, hosts: { lb: { address: 10.0.2.1 } } }
  dc2:
    servers:
      agent: { serf_wan_allowed_cidrs: [10.0.0.0/8] }
      hosts: { "t[1:3]": { address: "10.1.0.[1:3]", wan_address: "192.0.2.[4:6]" } }
