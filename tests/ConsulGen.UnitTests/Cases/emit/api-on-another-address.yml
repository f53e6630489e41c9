# APIs at another address of the host, where all ask for them; a load balancer on the machine of an agent that listens for itself only.
# snapshot: */stream.d/* */haproxy.cfg */lb1/*.nft */s1/*.nft */w1/*.nft */t?/*.nft */consul.scrape.yml
consulgen: 1
consul: { version: 1.18.2 }
agent: { primary_datacenter: dc1, limits: { http_max_conns_per_client: 1000 } }
firewall: nftables
datacenters:
  dc1:
    servers:
      agent: { client_addr: "127.0.0.1 192.168.0.${index}" }
      hosts:
        "s[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      hosts:
        w1: { address: 10.0.1.1 }
    load_balancers:
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.1.1 }
        lb2: { address: 10.0.2.2, software: haproxy }
  dc2:
    servers:
      agent: { client_addr: "127.0.0.1 192.168.1.${index}" }
      hosts:
        t1: { address: 10.1.0.1 }
        "t[2:3]": { address: "10.1.0.[2:3]", agent: { client_addr: 127.0.0.1 } }
prometheus: { address: 10.0.9.1, jobs: { node: { tags: [metrics] } } }
lint: { ignore: { undeclared-service: no instance is needed here, api-without-acl: not what this case is about } }
