# Joins that are tried once until 1.15, certificates that gRPC asks for since 1.12, and groups that TLS takes since 2.1.
lint: { ignore: { single-server: "each stands for itself", implicit-primary-datacenter: as well, deprecated-agent-key: not here, old-tls-keys: nor here } }
agent: { data_dir: "/opt/${node_name}", retry_join_wan: null }
datacenters:
  joins-1-14:
    servers:
      consul: { version: 1.14.11 }
      hosts: { s1: { address: 10.0.1.1 } }
    clients:
      consul: { version: 1.14.11 }
      agent: { retry_join: null, start_join: [10.0.1.1] }
      hosts: { c1: { address: 10.0.1.2 } }
  joins-1-15:
    servers:
      consul: { version: 1.15.11 }
      hosts: { s2: { address: 10.0.2.1 } }
    clients:
      consul: { version: 1.15.11 }
      agent: { retry_join: null, start_join: [10.0.2.1] }
      hosts: { c2: { address: 10.0.2.2 } }
  joins-wan:
    servers:
      consul: { version: 1.10.12 }
      agent: { start_join_wan: [10.0.9.9] }
      hosts: { s3: { address: 10.0.3.1 } }
  # gRPC verifies clients because of tls.defaults.
  lab1:
    servers:
      consul: { version: 1.12.9 }
      agent: { tls: { defaults: { ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      hosts: { s4: { address: 10.0.4.1 } }
    clients:
      consul: { version: 1.12.9 }
      agent: { ports: { https: 8501, grpc: 8502 }, tls: { defaults: { verify_incoming: true, verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      services: { web: { port: 80, connect: { sidecar_service: {} } } }
      hosts: { c4: { address: 10.0.4.2 } }
  # Because of tls.grpc.
  lab2:
    servers:
      consul: { version: 1.18.2 }
      agent: { tls: { defaults: { ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      hosts: { s5: { address: 10.0.5.1 } }
    clients:
      consul: { version: 1.18.2 }
      agent: { ports: { https: 8501, grpc_tls: 8503 }, tls: { defaults: { verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k }, grpc: { verify_incoming: true } } }
      services: { mesh-gateway: { kind: mesh-gateway, port: 8443 } }
      hosts: { c5: { address: 10.0.5.2 } }
  # Because of the old key.
  lab3:
    servers:
      consul: { version: 1.12.9 }
      agent: { verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k }
      hosts: { s6: { address: 10.0.6.1 } }
    clients:
      consul: { version: 1.12.9 }
      agent: { ports: { https: 8501, grpc: 8502 }, verify_incoming: true, verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k }
      services: { web: { port: 80, connect: { sidecar_service: {} } } }
      hosts: { c6: { address: 10.0.6.2 } }
  grpc-plain:
    servers:
      consul: { version: 1.18.2 }
      agent: { tls: { defaults: { ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      hosts: { s7: { address: 10.0.7.1 } }
    clients:
      consul: { version: 1.18.2 }
      agent: { ports: { https: 8501, grpc: 8502, grpc_tls: -1 }, tls: { defaults: { verify_incoming: true, verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      services: { web: { port: 80, connect: { sidecar_service: {} } } }
      hosts: { c7: { address: 10.0.7.2 } }
  grpc-without-proxies:
    servers:
      consul: { version: 1.18.2 }
      agent: { tls: { defaults: { ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      hosts: { s8: { address: 10.0.8.1 } }
    clients:
      consul: { version: 1.18.2 }
      agent: { ports: { https: 8501, grpc_tls: 8503 }, tls: { defaults: { verify_incoming: true, verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k } } }
      services: { web: { port: 80 } }
      hosts: { c8: { address: 10.0.8.2 } }
  groups:
    servers:
      consul: { version: 2.1.0 }
      agent: { tls: { defaults: { tls_ecdh_curves: "X25519MLKEM768, X25519,P-384" }, https: { tls_ecdh_curves: "" } } }
      hosts: { s9: { address: 10.0.9.1 } }
  groups-too-low:
    servers:
      consul: { version: 2.1.0 }
      agent: { tls: { defaults: { tls_ecdh_curves: X25519 }, https: { tls_min_version: TLSv1_1 } } }
      hosts: { s10: { address: 10.0.10.1 } }
  groups-unknown:
    servers:
      consul: { version: 2.1.0 }
      agent: { tls: { grpc: { tls_ecdh_curves: "X448,p-256" } } }
      hosts: { s11: { address: 10.0.11.1 } }
  groups-too-early:
    servers:
      consul: { version: 2.0.4 }
      agent: { tls: { defaults: { tls_ecdh_curves: X448 } } }
      hosts: { s12: { address: 10.0.12.1 } }
