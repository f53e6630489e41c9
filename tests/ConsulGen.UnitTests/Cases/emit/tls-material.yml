# TLS settings of each kind of host.
# snapshot: */consul.hcl */install.conf#^(ca_file|rpc_|secret_file|source) !*/server2/install.conf
# snapshot: !*/server3/install.conf
lint: { ignore: { api-without-acl: not what this case is about, ip-versions-differ: tried here, old-tls-keys: both spellings are shown } }
consul: { version: 1.21.4 }
agent:
  data_dir: /opt/consul
  domain: Example.org
  ca_file: /etc/consul.d/tls/ca.pem
  verify_incoming: true
  verify_outgoing: true
  verify_server_hostname: true
  client_addr: 127.0.0.1
  addresses: { https: 0.0.0.0 }
  ports: { https: 8501 }
  limits: { http_max_conns_per_client: 1000 }
datacenters:
  dc1:
    servers:
      agent:
        cert_file: /etc/consul.d/tls/${node_name}.pem
        key_file: /etc/consul.d/tls/${node_name}-key.pem
        auto_encrypt: { allow_tls: true }
      hosts:
        server1: { address: 10.0.0.1, wan_address: 192.0.2.1, zone: a }
        server2: { address: 10.0.0.2, zone: b }
        server3: { address: "2001:db8::3", zone: c }
    clients:
      hosts:
        asks: { address: 10.0.0.11, agent: { auto_encrypt: { tls: true } } }
        files:
          address: files.example.org
          agent: { bind_addr: 10.0.0.12, alt_domain: other., cert_file: /etc/ssl/agent.pem, key_file: /etc/ssl/agent.key }
        newer:
          address: 10.0.0.13
          agent:
            ca_file: null
            verify_incoming: null
            verify_outgoing: null
            verify_server_hostname: null
            tls:
              defaults: { ca_path: /etc/consul.d/tls/cas/, cert_file: /etc/consul.d/tls/rpc.pem, key_file: /etc/consul.d/tls/rpc-key.pem }
              https: { cert_file: /etc/consul.d/tls/https.pem, key_file: /etc/consul.d/tls/https-key.pem }
              internal_rpc: { verify_incoming: true, verify_outgoing: true, verify_server_hostname: true }
    load_balancers:
      listeners: { servers: [https] }
      hosts:
        lb1: { address: 10.0.0.20 }
