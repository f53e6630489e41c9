# snapshot: */consul-apps/* cluster/*/policies/app-* */shop1/rootfs/etc/consul.d/consul.hcl
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
acl: true
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      hosts:
        shop1:
          address: 10.0.1.1
          apps: { shop: { preset: spring, user: shop } }
        shop2:
          address: 10.0.1.2
          agent: { client_addr: "::1", ports: { http: 8510 } }
          apps: { spring: { user: shop, application: My_Shop.v2 } }
