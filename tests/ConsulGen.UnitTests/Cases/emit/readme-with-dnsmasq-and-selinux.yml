# snapshot: README.md#SELinux|dnsmasq
consul: { version: 1.21.4 }
os_family: redhat
dns_forward: dnsmasq
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
