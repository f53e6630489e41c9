# Deep in a map of free shape, only JSON keeps a list of one item: such a file is JSON beside the others.
# snapshot: */consul.d/*
consul: { version: 1.10.12 }
agent: { data_dir: /opt/consul }
lint: { ignore: { known-bad-release: not run here, proxy-without-grpc: not run here, mesh-not-enabled: not run here, single-server: small on purpose, service-name-not-dns: the file name is what counts here, duplicate-service-id: the same } }
services:
  hcl: { port: 1, meta: { a: b } }
  json: { port: 2, connect: { sidecar_service: { proxy: { config: { deep: { one: [item] } } } } } }
  nested: { port: 4, connect: { sidecar_service: { proxy: { config: { list: [[item], other], one: [item] } } } } }
  two: { port: 5, tags: [one], connect: { sidecar_service: { proxy: { config: { two: [a, b], text: a } } } } }
  HCL: { port: 6 }
  "odd id/../x": { port: 3 }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients: { hosts: { c1: { address: 10.0.1.1, services: null, agent: { snapshot_agent: { deep: { list: [item] } } } } } }
