# Each tool; two datacenters that are joined, one behind other addresses; IPv6; ports that are moved; sidecars and a gateway.
# snapshot nftables: */c1/*firewall* */c1/*nftables* */lb?/*.nft */s1/*.nft */t1/*.nft */gate/*.nft */lb1/install.conf
# snapshot firewalld: */red/*firewall* !*.xml#</rule>|<accept/> */red/install.conf
# snapshot ufw: */second/*firewall* *-ufw */second/install.conf
consulgen: 1
name: firewalls
consul: { version: 1.10.11 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, primary_datacenter: dc1, limits: { http_max_conns_per_client: 1000 }, connect: { enabled: true }, ports: { grpc: 8502 } }
firewall: nftables
lint: { ignore: { api-without-acl: not what this case is about, known-bad-release: servers reach their own WAN addresses } }
datacenters:
  dc1:
    servers:
      hosts:
        "s[1:3]": { address: "10.60.0.[1:3]" }
    clients:
      firewall: { allow: { http: [10.9.0.0/16, "fd09::/16"], dns: any } }
      hosts:
        "c[1:9]": { address: "10.60.1.[0:8]" }
        plain: { address: 10.60.1.20, firewall: null }
        second: { address: 10.60.1.20, port_offset: 20000, consul: { unit: second, config_dir: /etc/second }, agent: { data_dir: /opt/second }, firewall: ufw }
        red: { address: 10.60.1.30, firewall: firewalld, services: { web: { port: 80, connect: { sidecar_service: {} } } } }
        gate: { address: 10.60.1.31, services: { gate: { kind: mesh-gateway, port: 8443 } } }
    load_balancers:
      listeners: { clients: [http, dns] }
      hosts:
        lb1: { address: 10.60.2.1 }
        lb2: { address: 10.60.2.2, firewall: { allow: { http: [10.60.0.0/16] } } }
  dc2:
    servers:
      hosts:
        "t[1:3]": { address: "fd06::[1:3]", wan_address: "192.0.2.[1:3]" }
prometheus: { scrape_agents: true, address: [10.60.9.9, "fd06::99"] }
