# 1.10 refuses names that 1.8 takes, and takes a path that is exposed twice.
consul: { version: 1.10.11 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      services:
        native: { port: 21000, kind: connect-proxy, connect: { native: true }, proxy: { destination_service_name: "*" } }
        socket: { kind: connect-proxy, proxy: { destination_service_name: a } }
        upstreams:
          port: 21001
          kind: connect-proxy
          proxy:
            destination_service_name: a
            upstreams:
              - { destination_name: db, local_bind_port: 5000 }
              - { destination_name: db, local_bind_port: 5001 }
              - { destination_name: db, destination_type: prepared_query, local_bind_port: 5002 }
              - { destination_name: db, datacenter: dc2, local_bind_port: 5003 }
              - { destination_name: c, local_bind_port: 5000, local_bind_address: 127.0.0.1 }
              - { destination_name: d, local_bind_port: 5000, local_bind_address: 127.0.0.2 }
              - { local_bind_port: 5004 }
        edge-proxy:
          port: 21002
          kind: connect-proxy
          proxy:
            destination_service_name: a
            expose:
              paths:
                - { path: /a, local_path_port: 1, listener_port: 21500 }
                - { path: /a, local_path_port: 1, listener_port: 3 }
                - { path: /b, local_path_port: 1, listener_port: 21500 }
                - { path: "", local_path_port: 1, listener_port: 4 }
                - { path: /c, local_path_port: 1 }
                - { path: /d, local_path_port: 1, listener_port: 0 }
        gate: { port: 8443, kind: terminating-gateway, connect: { sidecar_service: { } }, proxy: { destination_service_name: a, local_service_port: 0 } }
        ingress: { kind: ingress-gateway }
        nested: { port: 80, connect: { sidecar_service: { id: x, connect: { sidecar_service: { } } } } }
      hosts:
        web1: { address: 10.0.1.1, consul: { version: 1.8.4 } }
        web2:
          address: 10.0.1.2
          consul: { version: 1.10.11 }
          services:
            socket: { socket_path: /run/a.sock, proxy: { upstreams: [{ destination_name: db, local_bind_socket_path: /run/b.sock, local_bind_port: 1 }, { destination_name: c, local_bind_socket_path: /run/c.sock, local_bind_socket_mode: "0789" }, { destination_name: d, local_bind_socket_path: /run/c.sock }] } }
