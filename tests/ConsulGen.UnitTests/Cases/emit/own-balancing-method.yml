# snapshot: */stream.d/consul.conf
acl: true
agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        other-method: { address: 10.0.0.10, nginx: { upstream: { least_conn: true } } }
        round-robin: { address: 10.0.0.11, nginx: { http: { upstream: { hash: null } } } }
        still-pinned: { address: 10.0.0.12, nginx: { upstream: { least_conn: false } } }
