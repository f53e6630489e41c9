# Networks open LAN gossip, RPC and sidecars. WAN gossip and the API stay closed for them.
# snapshot: */a1/*.nft */web1/*-ufw */b1/*.xml !*.xml#</rule>|<accept/> */lb1/*.nft
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, primary_datacenter: dc1, connect: { enabled: true }, ports: { grpc: 8502 } }
firewall: nftables
lint:
  ignore: { api-without-acl: not what this case is about, connection-limit-behind-proxy: a test, gossip-behind-proxy: a test, single-server: a test }
prometheus: { scrape_agents: true, address: 10.1.9.1 }
datacenters:
  dc1:
    networks: [10.1.0.0/16, 10.1.1.0/24, "fd00:1::/64"]
    servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]" } } }
    clients:
      firewall: ufw
      services: { web: { port: 80, connect: { sidecar_service: { port: 21000 } } } }
      hosts: { web1: { address: 10.1.1.1 } }
    load_balancers: { listeners: { servers: [http, serf_lan] }, hosts: { lb1: { address: 10.1.2.1 } } }
  dc2:
    networks: [10.2.0.0/16]
    firewall: firewalld
    servers: { hosts: { b1: { address: 10.2.0.1, wan_address: 192.0.2.1 } } }
    clients:
      services:
        shop:
          port: 80
          connect:
            sidecar_service: { proxy: { upstreams: [{ destination_name: web, datacenter: dc1, local_bind_port: 81 }] } }
      hosts: { shop1: { address: 10.2.1.1, wan_address: 192.0.2.9 } }
