# A datacenter can have only a load balancer. Prometheus still asks it.
# snapshot: prometheus/consul.scrape.yml
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0 }
datacenters:
  a: { servers: { hosts: { a1: { address: 10.0.0.1 } } } }
  b: { load_balancers: { listeners: { servers: [http] }, hosts: { lb: { address: 10.1.0.1 } } } }
prometheus: { jobs: { web: { tags: [web] } } }
lint:
  ignore:
    api-without-acl: another topic
    listener-without-backend: the topic
    single-server: a short snapshot
