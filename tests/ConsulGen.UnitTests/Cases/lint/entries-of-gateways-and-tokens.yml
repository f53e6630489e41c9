# What consul validate of 1.18.2 refuses, lint refuses too; the first of each kind is right.
consul: { version: 1.18.2 }
datacenters:
  dc1:
    servers:
      agent:
        config_entries:
          bootstrap:
            - { kind: api-gateway, name: a, listeners: [{ name: http, port: 8443, protocol: HTTP }] }
            - { kind: api-gateway, name: b }
            - { kind: api-gateway, name: c, listeners: [{ port: 8443, protocol: tcp }, { name: public, port: 81, protocol: grpc }, { name: public, port: 82, protocol: tcp }] }
            - { kind: jwt-provider, name: a, json_web_key_set: { remote: { uri: "https://idp/keys" } }, locations: [{ header: { name: x } }] }
            - { kind: jwt-provider, name: b }
            - { kind: jwt-provider, name: c, json_web_key_set: { remote: {} }, locations: [{ header: { name: x }, cookie: { name: y } }] }
            - { kind: jwt-provider, name: d, json_web_key_set: { local: { filename: /k, jwks: e30= } }, locations: [{ cookie: {} }], forwarding: {} }
            - { kind: service-defaults, name: a, destination: { addresses: [db.example.com], port: 5432 } }
            - { kind: service-defaults, name: b, destination: { addresses: [db.example.com] } }
            - { kind: service-resolver, name: a, subsets: { v1: { filter: Service.Meta.version == v1 and v1 in Service.Tags } } }
            - { kind: service-resolver, name: b, subsets: { v1: { filter: Service.Meta.version = v1 } } }
            - { kind: mesh, tls: { incoming: { tls_min_version: TLSv1_9 } } }
            - { kind: ingress-gateway, name: a, tls: { enabled: true, tls_max_version: tls12 } }
            - { kind: exported-services, name: a, services: [{ name: a, consumers: [{ peer: x }] }] }
            - { kind: sameness-group, name: a }
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
