# Consul answers for node names with dots. In the name of a service, a dot ends a tag.
consul: { version: 1.21.4 }
agent: { node_name: "${node_name}.example.org" }
services: { node_exporter: { port: 9100 }, web.v2: { port: 80 } }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
