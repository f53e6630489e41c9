# Networks in every spelling that an author may use: overlapping, adjacent, with a needless prefix, IPv4-mapped, everything.
# snapshot: */consul.nft */consul.xml *-ufw
consulgen: 1
name: firewall-networks
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
datacenters:
  dc1:
    servers:
      hosts:
        "s[1:3]": { address: "10.60.0.[1:3]" }
    clients:
      firewall:
        allow:
          http: [10.0.0.0/8, 10.1.0.0/16, 192.0.2.5/32, "::ffff:192.0.2.8/127", "2001:DB8::/32", "2001:db8:1::/48", "fd00::1/128"]
          dns: 0.0.0.0/0
          grpc: ["::/0", 0.0.0.0/0]
      agent: { ports: { grpc: 8502 } }
      hosts:
        nft: { address: 10.60.1.1, firewall: nftables }
        ufw: { address: 10.60.1.2, firewall: ufw }
        red: { address: 10.60.1.3, firewall: firewalld }
lint: { ignore: { api-without-acl: not what this case is about } }
