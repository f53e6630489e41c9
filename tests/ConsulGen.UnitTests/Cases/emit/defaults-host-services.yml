# What can run beside an agent. Other snapshots show how their files differ from these.
# snapshot backup: */s1/*backup*
# snapshot bind-address: */s1/*bind-address*
# snapshot dns: */consul-dns.service */unbound/* */dnsmasq.d/*
# snapshot rejoin: */c1/*rejoin*
consul: { version: 1.22.7 }
datacenters:
  dc1:
    servers: { backup: true, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      hosts:
        c1: { address: 10.0.1.1, dns_forward: systemd-resolved, rejoin: true }
        c2: { address: 10.0.1.2, dns_forward: unbound }
        c3: { address: 10.0.1.3, dns_forward: dnsmasq }
