# Each firewall tool. Other snapshots show how their files differ from these.
# snapshot nftables: */s1/*firewall* */s1/*nftables*
# snapshot ufw: */c1/*firewall* */c1/*-ufw
# snapshot firewalld: */c2/*firewall*
consul: { version: 1.21.4 }
datacenters:
  dc1:
    servers: { firewall: nftables, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      hosts:
        c1: { address: 10.0.1.1, firewall: ufw }
        c2: { address: 10.0.1.2, firewall: firewalld }
