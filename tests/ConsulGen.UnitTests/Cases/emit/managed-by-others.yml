# Others manage a server, some clients and a load balancer: they are joined, scraped and balanced to, and have no folder here.
# snapshot: cluster/* */node1/*.hcl */node1/*.nft */web2/*.hcl */consul.xml */stream.d/* */consul.scrape.yml
# snapshot: README.md#managed.by.others|balancers.dc1.-->
consul: { version: 1.21.4 }
secrets: { gossip_key: { env: CONSUL_GOSSIP_KEY }, mgmt: { env: CONSUL_MANAGEMENT_TOKEN } }
agent: { data_dir: /opt/consul, client_addr: "127.0.0.1 ${address}" }
gossip: { key: { secret: gossip_key } }
tls: { https: true }
acl: { tokens: { initial_management: { secret: mgmt } } }
firewall: nftables
backup: { token_file: /etc/consul.d/backup.token }
datacenters:
  dc1:
    servers:
      hosts:
        "node[1:2]": { address: "10.0.0.[1:2]" }
        node3: { address: 10.0.0.3, managed: false }
    clients:
      managed: false
      services: { web: { port: 80, tags: [www] } }
      hosts:
        web1: { address: 10.0.0.11 }
        web2: { address: 10.0.0.12, managed: true, firewall: firewalld, dns_forward: unbound }
    load_balancers:
      listeners: { clients: [https] }
      hosts:
        lb1: { address: 10.0.0.21 }
        lb2: { address: 10.0.0.22, managed: false }
lint: { ignore: { connection-limit-behind-proxy: few come through it } }
prometheus: { jobs: { web: { tags: [www] } }, token_file: /etc/prometheus/consul.token }
