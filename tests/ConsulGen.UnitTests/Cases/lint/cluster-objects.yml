# Objects in the running cluster get the same checks as the agents' files.
consul: { version: 1.10.11 }
secrets: { password: { env: PASSWORD } }
agent: { data_dir: /opt/consul }
config_entries:
  - { kind: service-defaults, name: web, protocol: http, max_inbound_connections: 5 }
  - { kind: service-splitter, name: web, splits: [{ weight: 90 }] }
  - { kind: service-resolver }
  - { kind: service-default, name: web }
  - { kind: proxy-defaults, name: global, config: { host: "${address}", servers: "${servers}", other: "${hosts.s1.address}" } }
  - { kind: proxy-defaults, name: global, config: { password: { secret: password } } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]", services: { nas1-nfs: { port: 1 } } } } }
    external_services:
      nas1:
        address: 10.0.9.1
        registered_by: s1
        services:
          nfs: { prot: 2049, checks: [{ tcp: "${address}:2049" }] }
          "a/b": { port: 1 }
          ftp: { port: 21, token: { secret: password } }
      nas2: { address: 10.0.9, registered_by: s1, services: { nfs: { port: 2049 } } }
      nas3: { address: 10.0.9.3, registered_by: s4, services: { nfs: { port: 2049 } } }
      nas4: { address: 10.0.9.4, services: { nfs: { port: 2049 } } }
