# snapshot: */haproxy.cfg
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
tls: { https: true }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      hosts:
        "c[1:2]": { address: "c[1:2].example.org" }
        c3: { address: "fd00::3" }
    load_balancers:
      software: haproxy
      listeners: { servers: [https, grpc_tls], clients: [http, dns] }
      hosts:
        lb1: { address: 10.0.2.1 }
        lb2: { address: "fd00::2", port_offset: 10000 }
lint:
  ignore: { api-without-acl: not what this case is about, ip-versions-differ: tried here, dns-over-tcp-only: tried here, backend-on-loopback: tried here, connection-limit-behind-proxy: tried here }
