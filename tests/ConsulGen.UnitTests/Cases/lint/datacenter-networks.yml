consul: { version: 1.21.4 }
agent: { primary_datacenter: dc1 }
firewall: nftables
datacenters:
  dc1:
    networks: [10.1.0.0/16]
    servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]", wan_address: "192.0.2.[1:3]" } } }
    clients:
      hosts:
        by-name: { address: web.example.com, agent: { advertise_addr: "{{ GetPrivateIP }}", bind_addr: 0.0.0.0 } }
        behind-nat: { address: 10.1.1.2, agent: { advertise_addr: 10.9.0.2 } }
  dc2:
    networks: [10.2.0.0/24]
    servers: { hosts: { "b[1:3]": { address: "10.2.0.[253:255]" } } }
    clients: { hosts: { unmanaged: { address: 10.2.1.0, managed: false } } }
  dc3:
    networks: [10.3.0.5/16, any, 7, [10.3.0.0/16], "${vars.network}"]
    servers: { hosts: { "c[1:3]": { address: "10.3.0.[1:3]" } } }
  dc4:
    networks: 10.4.0.0/16
    servers: { hosts: { "d[1:3]": { address: "10.4.0.[1:3]" } } }
  dc5:
    networks: [0.0.0.0/0]
    servers: { hosts: { "e[1:3]": { address: "10.5.0.[1:3]" } } }
    load_balancers: { listeners: { servers: [server] }, hosts: { lb1: { address: "fd00::1" } } }
