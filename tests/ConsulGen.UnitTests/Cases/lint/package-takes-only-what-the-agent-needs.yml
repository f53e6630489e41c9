consul: { version: 2.1.1, install: external, binary: /usr/bin/consul }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
    clients:
      hosts:
        as-root: { address: 10.0.1.1, consul: { user: root } }
        no-package: { address: 10.0.1.2, consul: { user: svc, binary: /usr/local/bin/consul } }
        in-its-group: { address: 10.0.1.3, consul: { user: svc, group: consul }, agent: { data_dir: /srv/consul } }
        loses-data: { address: 10.0.1.4, consul: { user: svc, group: consul } }
        loses-configuration: { address: 10.0.1.5, consul: { user: svc }, agent: { data_dir: /srv/consul } }
