# snapshot: */unbound/* */dnsmasq.d/* */consul-dns.service
# snapshot: */c1/install.conf
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
dns_forward: dnsmasq
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      dns_forward: unbound
      agent: { alt_domain: corp.example }
      hosts:
        c1: { address: 10.0.1.1 }
        c2: { address: 10.0.1.2, dns_forward: systemd-resolved, port_offset: 100, agent: { client_addr: 10.0.1.2 } }
        c3: { address: 10.0.1.3, dns_forward: null }
lint: { ignore: { api-without-acl: not what this case is about } }
