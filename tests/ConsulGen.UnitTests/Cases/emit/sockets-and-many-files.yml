# A socket below /run has to have its folder after each start; the file limit is that of the connections; a key in a home is visible.
# snapshot: */consul.hcl */consul.service#^Exec|Paths|Runtime|Home|Limit
consul: { version: 1.18.2 }
agent:
  data_dir: /opt/consul
  addresses: { http: "127.0.0.1 unix:///run/consul/consul.sock" }
  limits: { http_max_conns_per_client: 70000 }
  tls: { https: { ca_file: /home/pki/ca.pem, cert_file: /home/pki/cert.pem, key_file: /home/pki/key.pem } }
lint: { ignore: { single-server: small on purpose } }
systemd: { Unit: { Before: shop.service } }
datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
