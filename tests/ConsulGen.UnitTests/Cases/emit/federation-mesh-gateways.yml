# What follows from federation: mesh_gateways: the key on every server, primary_gateways of the secondary, by the gateways' WAN addresses;
# a gateway that servers are not reached through is none, and one that says its address wins over its host's.
# snapshot: */e1/*.hcl */w1/*.hcl */gw?/*.hcl */inner/*.hcl */app1/*.hcl
consul: { version: 1.18.2 }
federation: mesh_gateways
agent:
  primary_datacenter: west
  ports: { https: 8501 }
  tls: { defaults: { ca_file: /etc/consul.d/ca.pem, cert_file: /etc/consul.d/agent.pem, key_file: /etc/consul.d/agent-key.pem, verify_outgoing: true }, internal_rpc: { verify_incoming: true, verify_server_hostname: true } }
datacenters:
  east:
    servers: { hosts: { "e[1:3]": { address: "192.0.2.[1:3]", zone: "z[1:3]" } } }
    clients: { hosts: { app1: { address: 192.0.2.11 } } }
  west:
    servers: { hosts: { "w[1:3]": { address: "198.51.100.[1:3]", zone: "z[1:3]" } } }
    clients:
      agent: { ports: { grpc_tls: 8503 } }
      groups:
        gateways:
          services: { mesh-gateway: { kind: mesh-gateway, port: 8443, meta: { consul-wan-federation: "1" } } }
          hosts:
            gw1: { address: 198.51.100.11, wan_address: 203.0.113.11 }
            gw2: { address: "fd00::12" }
            gw3:
              address: 198.51.100.13
              services: { mesh-gateway: { tagged_addresses: { wan: { address: gw3.example.com, port: 443 } } } }
            inner:
              address: 198.51.100.14
              services: { mesh-gateway: { meta: null } }
lint: { ignore: { public-address-without-firewall: a short snapshot, ip-versions-differ: tried here } }
