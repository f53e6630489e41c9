# WAN joins by wan_address, brackets around IPv6, a primary datacenter that is said, one that speaks IPv6 only and writes :: in its own way.
# snapshot: */e1/*.hcl */w1/*.hcl */stream.d/* */consul.scrape.yml
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, primary_datacenter: west }
datacenters:
  west:
    servers:
      hosts:
        "w[1:3]": { address: "10.0.0.[1:3]", wan_address: "203.0.113.[1:3]" }
  east:
    servers:
      agent: { client_addr: "0::0" }
      hosts:
        "e[1:3]": { address: "fd00::[1:3]" }
    load_balancers:
      listeners: { servers: [http, dns] }
      hosts:
        lb: { address: "fd00::10" }
prometheus: { jobs: { web: { tags: [web] } } }
lint: { ignore: { undeclared-service: no instance is needed here, api-without-acl: not what this case is about, ip-versions-differ: a gateway translates } }
