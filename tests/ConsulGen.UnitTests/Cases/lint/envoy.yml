# Hosts on which `envoy` can't work, a sidecar that is checked elsewhere, and Traefik without the rights for the mesh.
consul: { version: 1.21.4 }
acl: true
envoy: true
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      services: { web: { port: 80, connect: { sidecar_service: {} } } }
      hosts:
        fine: { address: 10.0.1.1 }
        supervised: { address: 10.0.1.2, consul: { service_manager: supervisor } }
        closed: { address: 10.0.1.3, agent: { ports: { grpc: -1 } } }
        clash: { address: 10.0.1.4, apps: { envoy-web: { user: envoy } } }
        edge: { address: 10.0.1.5, apps: { traefik: {} } }
        bound:
          address: 10.0.1.6
          envoy: false
          agent: { ports: { grpc: 8502 } }
          services:
            web:
              tags: [traefik.consulcatalog.connect=true]
              connect: { sidecar_service: { proxy: { config: { bind_address: "${address}" } } } }
