# Gateways and a proxy with its own definition. A host without `envoy` gets only the token in its definition.
# snapshot: */gw1/secrets.json */gw1/*envoy-edge* */gw1/*/envoy-edge/* */own1/secrets.json */policies/app-*
# snapshot: */gw1/install.conf
consul: { version: 1.21.4 }
lint: { ignore: { single-server: a short snapshot } }
acl: true
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients:
      hosts:
        gw1:
          address: 10.0.1.1
          envoy: true
          apps: { traefik: { mesh: true } }
          services:
            edge: { kind: mesh-gateway, port: 443 }
            in: { kind: ingress-gateway }
            db.proxy: { kind: connect-proxy, name: db-proxy, port: 20443, proxy: { destination_service_name: db } }
            web: { port: 80, connect: { sidecar_service: { proxy: { config: { bind_address: "${address}" } } } } }
        own1:
          address: 10.0.1.2
          agent: { ports: { grpc: 8502 } }
          services: { web: { port: 80, connect: { sidecar_service: {} } } }
